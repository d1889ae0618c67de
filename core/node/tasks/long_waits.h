/* long_waits.h - records how long a script's long timers, sleeps and time-outs are. */
#ifndef HEARSAY_NODE_TASKS_LONG_WAITS_H
#define HEARSAY_NODE_TASKS_LONG_WAITS_H

#include <stdint.h>

enum { LONG_WAITS_MIN_US = 13000000, LONG_WAITS_GROUPS = 26 };

/* Durations are grouped into ranges. The first range begins at LONG_WAITS_MIN_US, each range ends
 * 25% above its start, and the last ends after a little over an hour. */
struct long_waits {
  uint16_t seconds[LONG_WAITS_GROUPS]; /* the longest of each group, rounded up; or 0 */
};

/* Records a wait. Ignores it if it is outside all ranges. */
static inline void long_waits_note(struct long_waits *waits, int64_t duration_us)
{
  int64_t from_us = LONG_WAITS_MIN_US;
  for (int group = 0; group < LONG_WAITS_GROUPS && duration_us >= from_us; group++) {
    from_us += from_us / 4;
    if (duration_us < from_us && duration_us > waits->seconds[group] * INT64_C(1000000))
      waits->seconds[group] = (uint16_t)((duration_us + 999999) / 1000000);
  }
}

#endif

/* clock.h - the two clocks of a simulated machine. Times are in microseconds.
 *
 * Its own time starts with the world's, never goes back, and may run at another rate. Its wall
 * clock has that rate too, and is corrected when the rate changes, as NTP would do it. */
#ifndef HEARSAY_SIM_CLOCK_H
#define HEARSAY_SIM_CLOCK_H

#include <stdint.h>

#define VIRTUAL_EPOCH_US INT64_C(1767225600000000) /* virtual time starts on 2026-01-01 UTC */

enum { SIM_CLOCK_RATE_UNIT = 1000 };

/* All zeroes are a correct clock that nobody has read. */
struct sim_clock {
  int64_t since_us;       /* the world's time when it got its rate */
  int64_t lead_us;        /* its own time minus the world's, at that moment */
  int64_t gain;           /* how much more it counts in SIM_CLOCK_RATE_UNIT of the world's time */
  int64_t skew_us;        /* added to the wall clock */
  uint64_t wall_readings; /* by the program */
  uint64_t uses;          /* the program's readings of either clock, and its timers that were due */
};

/* Its own time, at a time of the world that is not before `since_us`. */
int64_t sim_clock_own_us(const struct sim_clock *c, int64_t world_us);

/* The first time of the world at which its own time has come. */
int64_t sim_clock_world_us(const struct sim_clock *c, int64_t own_us);

/* The wall clock's time since 1970. */
int64_t sim_clock_wall_us(const struct sim_clock *c, int64_t world_us);

/* From now on it counts `rate` in SIM_CLOCK_RATE_UNIT of the world's time. The rate is positive. */
void sim_clock_set_rate(struct sim_clock *c, int64_t world_us, int64_t rate);

#endif

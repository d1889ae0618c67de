/* schedule.h - virtual time: a queue of events, and a clock that jumps from one to the next. */
#ifndef HEARSAY_SIM_SCHEDULE_H
#define HEARSAY_SIM_SCHEDULE_H

#include "base/heap.h"

#include <stdint.h>

/* Callers embed events in their own structs. An event runs once each time that it is scheduled. */
struct event {
  struct heap_item item; /* must be first */
  void (*run)(struct event *self);
};

struct schedule {
  struct heap heap;
  int64_t now_us;
  uint64_t events;         /* that have run */
  uint64_t events_at_once; /* that have run at the present instant */
};

/* The clock does not start at 0, which exposes code that uses 0 for "never". */
void schedule_init(struct schedule *s);

/* Schedules or moves an event. A time in the past means now. Events at the same time run in the
 * order of these calls. */
void schedule_at(struct schedule *s, struct event *event, int64_t time_us);
static inline void schedule_cancel(struct schedule *s, struct event *event)
{
  heap_remove(&s->heap, &event->item);
}

enum schedule_result {
  SCHEDULE_MORE,    /* one event has run */
  SCHEDULE_IDLE,    /* no event was due, and the clock has moved to that time */
  SCHEDULE_LIVELOCK /* time stands still: a million events at one instant */
};

/* Runs the next event if it is due by `until_us`. */
enum schedule_result schedule_step(struct schedule *s, int64_t until_us);

#endif

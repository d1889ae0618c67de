#include "sim/schedule.h"

#include <stddef.h>

enum { START_US = 1000000, LIVELOCK_EVENTS = 1000000 };

void schedule_init(struct schedule *s)
{
  *s = (struct schedule){.now_us = START_US};
}

void schedule_at(struct schedule *s, struct event *event, int64_t time_us)
{
  heap_remove(&s->heap, &event->item);
  heap_insert(&s->heap, &event->item, time_us < s->now_us ? s->now_us : time_us);
}

enum schedule_result schedule_step(struct schedule *s, int64_t until_us)
{
  struct heap_item *first = s->heap.first;
  if (first == nullptr || first->deadline_us > until_us) {
    if (s->now_us < until_us)
      s->now_us = until_us;
    s->events_at_once = 0;
    return SCHEDULE_IDLE;
  }
  if (first->deadline_us > s->now_us) {
    s->now_us = first->deadline_us;
    s->events_at_once = 0;
  } else if (++s->events_at_once > LIVELOCK_EVENTS) {
    return SCHEDULE_LIVELOCK;
  }
  struct event *event = (struct event *)heap_pop(&s->heap);
  s->events++;
  event->run(event);
  return SCHEDULE_MORE;
}

/* timer.h - timers, which call a function of the script once or periodically. */
#ifndef HEARSAY_NODE_TASKS_TIMER_H
#define HEARSAY_NODE_TASKS_TIMER_H

#include "node/tasks/timer_data.h"

/* Pushes a timer that runs the function at `index` after `delay_us`, and then every `period_us`
 * unless that is 0. Each period is drawn from period * (1 +- jitter). A node that fell behind skips
 * the periods it missed. Raises on out of memory, and at the limit of timers. */
void timer_push(struct node *n, lua_State *L, int index, int64_t delay_us, int64_t period_us,
                double jitter);

/* Cancels the timer at index 1 if it is pending. Raises if the value is not a timer. */
void timer_cancel(lua_State *L);

struct timer_view {
  int64_t due_us;
  int64_t period_us; /* 0: runs once */
  const char *file;  /* in which its function begins; valid during the call */
  int line;
};

/* Calls fn for each pending timer. Runs no Lua code, and makes no Lua object. */
void timer_each(struct node *n, void (*fn)(void *ctx, struct timer_view timer), void *ctx);

#endif

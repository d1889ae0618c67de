/* timer_data.h - the fields of a timer, for timer.c and for code that looks into a node. */
#ifndef HEARSAY_NODE_TASKS_TIMER_DATA_H
#define HEARSAY_NODE_TASKS_TIMER_DATA_H

#include "node/node_data.h"

#include <lauxlib.h>

/* A timer is a userdata whose user value is its function. While it is pending, the registry
 * keeps it alive. */
#define TIMER_TYPE "hearsay.timer"

struct timer {
  struct waiter waiter; /* must be first */
  struct node *node;
  int64_t period_us; /* 0 for a timer that fires only once */
  double jitter;
  bool has_failed; /* its function could not be called, and the log says so */
  bool is_cancelled;
};

enum timer_state { TIMER_NONE, TIMER_PENDING, TIMER_FIRED, TIMER_CANCELLED };

/* Returns the state of the timer at `index`, or TIMER_NONE if the value is not a timer. It creates
 * no Lua object. */
static inline enum timer_state timer_state(lua_State *L, int index)
{
  const struct timer *t = luaL_testudata(L, index, TIMER_TYPE);
  if (t == nullptr)
    return TIMER_NONE;
  if (t->waiter.item.sequence != 0)
    return TIMER_PENDING;
  return t->is_cancelled ? TIMER_CANCELLED : TIMER_FIRED;
}

#endif

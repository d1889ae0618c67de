/* wait_observer.h - reports why each task of a node runs. The simulator uses it to show what a
 * value has waited for. A real node has no such observer. An observer must run no Lua code, and
 * must leave all stacks as they were. */
#ifndef HEARSAY_NODE_WAIT_OBSERVER_H
#define HEARSAY_NODE_WAIT_OBSERVER_H

#include <lua.h>
#include <stdint.h>

struct task;
struct timer;

enum wait_kind { WAIT_SLEEP, WAIT_RPC, WAIT_CONDITION };

struct wait_observer {
  /* A task is about to handle the line that has just come. */
  void (*task_handles)(struct wait_observer *self, const struct task *t);
  /* A task was spawned or woken by the running task, or by the node itself if no task runs. */
  void (*task_follows)(struct wait_observer *self, const struct task *t);
  /* The running task begins to wait, for at most `duration_us`. */
  void (*task_waits)(struct wait_observer *self, const struct task *t, enum wait_kind kind,
                     int64_t duration_us);
  /* The request of a task has timed out. */
  void (*rpc_expires)(struct wait_observer *self, const struct task *t);
  /* The code that runs in `L` has set a timer. */
  void (*timer_is_set)(struct wait_observer *self, const struct timer *timer, lua_State *L,
                       int64_t delay_us);
  /* A task is about to call the function of a timer. */
  void (*timer_fires)(struct wait_observer *self, const struct timer *timer, const struct task *t);
};

/* Calls a function of the observer of the node `n`, if it has an observer. */
#define WAIT_OBSERVER_NOTE(n, function, ...) \
  ((n)->wait_observer != NULL ? (n)->wait_observer->function((n)->wait_observer, __VA_ARGS__) \
                              : (void)0)

#endif

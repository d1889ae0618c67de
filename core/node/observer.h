/* observer.h - reports what the tasks of a node do, and why they run, to a simulator in the same
 * process. A real node has no observer. An observer must run no Lua code, and must leave all stacks
 * as they were.
 *
 * The statements of a script are no events. They are output, like its log, so they go through the
 * platform, and also reach a simulator in another process. */
#ifndef HEARSAY_NODE_OBSERVER_H
#define HEARSAY_NODE_OBSERVER_H

#include "base/bytes.h"

#include <lua.h>
#include <stdint.h>

struct task;
struct timer;

/* The comment on each kind names the fields of struct node_event that it sets. */
enum node_event_kind {
  /* Why a task runs. */
  NODE_LINE_COMES,   /* `task` is about to handle the line that has just come */
  NODE_REPLY_COMES,  /* the line answers `msg_id`. `task` waits for it, or is null if none does */
  NODE_TASK_FOLLOWS, /* the running task, or else the node itself, has spawned or woken `task` */
  NODE_TIMER_IS_SET, /* the code that runs in `L` has set `timer`, to fire in `duration_us` */
  NODE_TIMER_FIRES,  /* `task` is about to call the function of `timer` */
  NODE_WAIT_EXPIRES, /* the `wait` of `task` for a reply or a condition has timed out */

  /* What a task does. */
  NODE_TASK_RUNS,       /* `task` begins or resumes */
  NODE_REQUEST_TAKEN,   /* `task` calls the handler of a request of `type`, `src` and `msg_id` */
  NODE_MESSAGE_WAITS,   /* the output gate holds a message under `ticket` */
  NODE_TASK_WAITS,      /* `task` begins a `wait` of at most `duration_us` */
  NODE_RETURNS_NOTHING, /* the handler in `task` has returned nothing for a request of `type` */
  NODE_TASK_STOPS,      /* `task` waits or has ended */

  /* Errors. */
  NODE_TASK_RAISES, /* an error with `text` has reached the error handler of the running task */
  NODE_UNCAUGHT,    /* the node has logged an error of the script, with its traceback */
  /* An error of hearsay.errors with `text`, such as a time-out, has ended a task that owes no reply.
   * `place` is the script's file and line. */
  NODE_TASK_DIES
};

enum wait_kind { WAIT_SLEEP, WAIT_RPC, WAIT_CONDITION };

struct node_event {
  enum node_event_kind kind;
  enum wait_kind wait;
  const struct task *task;
  union {
    int64_t msg_id, duration_us;
    uint64_t ticket;
  };
  union {
    struct {
      const struct timer *timer;
      lua_State *L;
    };
    struct {
      struct slice type, src;
    };
    struct {
      const char *text, *place;
    };
  };
};

/* A zeroed struct is no observer. */
struct node_observer {
  void (*note)(void *ctx, const struct node_event *event);
  void *ctx;
};

/* Reports an event of the node `n`. The other arguments initialise a struct node_event, and are not
 * evaluated unless the node has an observer. */
#define OBSERVER_NOTE(n, ...) \
  ((n)->observer.note == nullptr \
     ? (void)0 \
     : (n)->observer.note((n)->observer.ctx, &(const struct node_event){.kind = __VA_ARGS__}))

#endif

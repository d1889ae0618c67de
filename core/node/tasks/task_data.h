/* task_data.h - the fields of a task. */
#ifndef HEARSAY_NODE_TASKS_TASK_DATA_H
#define HEARSAY_NODE_TASKS_TASK_DATA_H

#include "node/node_data.h"
#include "script/value.h"

enum task_kind {
  TASK_MESSAGE, /* a handler: the node lets it finish after the input has ended */
  TASK_OTHER
};

/* The library gives a task a role while it calls a function of the script: see undo.h. */
enum task_role : uint8_t {
  ROLE_NONE,
  ROLE_APPLY, /* Raft's `apply`, which must not change kept objects */
  ROLE_REPLAY /* a callback that hears of loaded data. Its changes to kept objects are undone */
};

struct task {
  struct waiter waiter; /* must be first */
  struct waiter alarm;  /* ends a wait in `queue` */
  struct heap *queue;
  bool has_timed_out; /* whether its last wait with a time-out has expired */
  struct node *node;
  lua_State *co;
  enum task_kind kind;
  uint8_t lacked_memory; /* it ran out of memory, and then a __close handler waited */
  uint8_t is_retried;    /* the library repeats its work if it runs out of memory */
  uint8_t may_add_data;  /* it has had an effect, so a full memory must not stop it: see intake.h */
  uint8_t has_heir;      /* it has spawned a task that counts as part of the same request */
  bool has_lasting_change; /* it has changed an object of the library, and waited since */
  bool has_final_step;     /* one of its earlier steps was final: see undo.h */
  enum task_role role;
  uint64_t serial; /* numbers the node's tasks, from 1 */
  /* how much longer it counts as a request rather than a background job */
  int32_t request_left_us;
  /* how much it adds to the node's `ready_requests`; see handover.h */
  uint32_t stands_for;
  bool is_known;                /* the script has seen its coroutine */
  int64_t rpc_id;               /* msg_id of the request whose reply it waits for */
  int64_t rpc_timeout_us;       /* the time-out of that request */
  struct value_message message; /* the message that it handles */
  struct slice src;             /* its sender. The coroutine's stack keeps the text */
  struct figure *figure;        /* the statistics of that message's type; may be NULL */
  int64_t began_us;
  uint64_t gate_ticket;        /* of its request, while the gate holds that back; else 0 */
  char spawned_in[LUA_IDSIZE]; /* the script's file in which the task was spawned */
  int spawned_at;              /* the line in that file; 0 unless the script has spawned it */
  char changed_in[LUA_IDSIZE]; /* the script's file in which a request has made its first change */
  int changed_at;              /* the line in that file; 0 without a change, and -1 if unknown */
  struct task *next;           /* the next idle task */
};

/* Whether a task, which may be null, handles a message whose sender expects a reply. */
static inline bool task_is_request(const struct task *t)
{
  return t != nullptr && t->kind == TASK_MESSAGE && t->message.msg_id.is_there;
}

/* Notes that the running task has had an effect that cannot be undone (undo.h). Error 11 promises
 * that a request had none, so the task is never refused afterwards: see intake.h. */
static inline void task_note_effect(struct node *n)
{
  if (n == nullptr || n->current == nullptr)
    return;
  n->current->may_add_data = n->undo.step.is_final = true;
  n->undo.step.is_recording = false;
}

/* Whether the running task handles a message whose sender is no node of the cluster. O(nodes). */
static inline bool task_serves_client(const struct node *n)
{
  const struct task *t = n->current;
  return t != nullptr && t->kind == TASK_MESSAGE && !node_has_id(n, t->src);
}

#endif

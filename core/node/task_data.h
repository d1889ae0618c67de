/* task_data.h - the fields of a task. */
#ifndef HEARSAY_NODE_TASK_DATA_H
#define HEARSAY_NODE_TASK_DATA_H

#include "node/node_data.h"
#include "script/value.h"

enum task_kind {
  TASK_MESSAGE, /* a handler: the node lets it finish after the input has ended */
  TASK_OTHER
};

struct task {
  struct waiter waiter; /* must be first */
  struct waiter alarm;  /* ends a wait in `queue` */
  struct heap *queue;
  int has_timed_out; /* its last wait with a time-out */
  struct node *node;
  lua_State *co;
  enum task_kind kind;
  uint8_t lacked_memory;        /* and a __close handler has waited since */
  uint8_t is_retried;           /* the library repeats its work if it lacks memory */
  uint8_t has_heir;             /* it has spawned a task that counts as its request */
  int32_t request_left_us;      /* how much more of its time counts as a request's, not a job's */
  uint32_t stands_for;          /* requests that wait for the processor with it: see handover.h */
  int is_known;                 /* the script has seen its coroutine */
  int64_t rpc_id;               /* msg_id of the request whose reply it waits for */
  struct value_message message; /* the message that it handles */
  struct figure *figure;        /* of that message's type; may be NULL */
  int64_t began_us;
  char spawned_in[LUA_IDSIZE]; /* the script's file */
  int spawned_at;              /* the line in that file; 0 unless the script has spawned it */
  struct task *next;           /* the next idle task */
};

#endif

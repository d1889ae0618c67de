/* node_data.h - the parts of a node, for the files of this folder. Others use node.h. */
#ifndef HEARSAY_NODE_NODE_DATA_H
#define HEARSAY_NODE_NODE_DATA_H

#include "base/heap.h"
#include "base/map.h"
#include "node/platform.h"
#include "script/state.h"

/* Something that runs at a time: first member of tasks and timers. */
struct waiter {
  struct heap_item item;
  void (*wake)(struct waiter *self);
};

struct node {
  struct platform platform;
  struct limits limits;
  lua_State *L;
  int64_t started_us;
  int64_t now_us;    /* read once a turn */
  uint64_t lines;    /* that have come in */
  struct slice line; /* the one that is being received; empty at other times */

  struct bytes id;   /* empty before init */
  struct bytes head; /* what each line that it sends begins with: {"src":"n1","dest": */
  size_t index;      /* its place in the cluster's list of ids, from 0 */
  size_t count;      /* and how many there are; 0 before init */
  struct bytes out;  /* the line that is being written */
  size_t sent_bytes; /* since it was checked how much of it nobody has taken */

  struct heap waiting; /* of struct waiter */
  struct map rpcs;     /* msg_id -> the task that waits for the reply */
  int64_t next_msg_id;
  int input_is_closed;

  struct task *current; /* whose coroutine runs now; NULL: none */
  struct heap urgent;   /* wait queue of tasks that run right after this line, with one argument */
  struct task *idle;    /* for the next message */
  size_t idle_count;
  size_t busy_count;     /* tasks that have not ended */
  size_t unfinished;     /* those of received messages */
  size_t timer_count;    /* that are pending */
  struct error run_away; /* why the watchdog had to end a task; empty: it had not */

  /* References in the registry, which has no keys that are addresses in the program: those differ
   * from run to run. */
  int tasks;    /* table: coroutine -> task, which keeps both alive */
  int dispatch; /* function that finds and calls the handler: lua/hearsay/dispatch.lua */
  int types;    /* sorted array of the message types that have handlers */

  void (*trace)(void *ctx, int is_out, struct slice line); /* NULL: nobody looks */
  void *trace_ctx;
};

/* The node behind a state, or NULL in plain Lua. */
static inline struct node *node_of(lua_State *L)
{
  return state_data(L)->owner;
}

/* Each writes a line of diagnostics with the time and the node's id. */
void node_log(struct node *n, struct slice text);
ERROR_FORMATS(2, 3)
void node_logf(struct node *n, const char *format, ...);

#endif

/* gate_data.h - the fields of a node's output gate (gate.h). Only gate.c changes them. */
#ifndef HEARSAY_NODE_DISK_GATE_DATA_H
#define HEARSAY_NODE_DISK_GATE_DATA_H

#include "base/bytes.h"
#include "node/tasks/waiter.h"

#include <stdint.h>

struct durable;

/* The gate's part of a log on disk. A *position* numbers the changes of one log, as `last` and
 * `durable` of its write-ahead log do. A *stamp* numbers the gated changes of all logs of a node. */
struct gated_log {
  struct durable *next; /* the next log that holds the gate */
  uint64_t needed;      /* the position up to which the log must be synced */
  uint64_t first_stamp; /* of the oldest gated change that may not be synced; 0 if there is none */

  /* While a sync is under way: the position that it covers, and the stamp of the next change. */
  uint64_t syncing, next_stamp;

  bool is_fresh;       /* the running task has made a change, and has not called sync since */
  uint64_t unattended; /* the position of the last change whose task went on without a sync */
};

/* A zeroed struct is an open gate. */
struct gate {
  struct waiter waiter; /* must be first */
  bool is_used;         /* whether a log or a store has ever asked for the gate */
  struct durable *logs; /* the logs that have gated changes which are not synced */
  uint64_t stamp;       /* of the latest gated change */

  struct bytes held;   /* the waiting messages, each with a header */
  size_t first;        /* the offset of the oldest header */
  uint64_t held_stamp; /* the stamp when the newest message was held */
  uint64_t tickets;    /* the number of messages that were ever held */
  uint64_t leaving;    /* the ticket of the held message that is being sent; else 0 */

  int stores;         /* in the registry: the list of gate_add_store; 0 if there is none */
  bool is_collecting; /* one of those functions is running */
  bool has_used_log;  /* the running task has used a log on disk since it last waited */
  bool is_failing;    /* a sync has failed, and the node's log says so */
};

#endif

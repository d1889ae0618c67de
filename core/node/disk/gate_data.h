/* gate_data.h - the fields of a node's output gate (gate.h). Only this folder changes them. */
#ifndef HEARSAY_NODE_DISK_GATE_DATA_H
#define HEARSAY_NODE_DISK_GATE_DATA_H

#include "base/bytes.h"
#include "base/error.h"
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
};

/* The node's store of objects (hearsay.durable), which keeps its changes in Lua until a commit. */
struct gate_store {
  struct durable *log;  /* null until the store is open */
  int commit;           /* in the registry: the function that writes the changes to that log */
  int look;             /* the same for the function that finds changes which nobody reports */
  uint64_t stamp;       /* of the oldest change that messages wait for, and no commit has; or 0 */
  bool has_own_change;  /* otherwise that change is only suspected, because of `has_opaque` */
  bool has_news;        /* there may be any change that no commit has */
  bool has_opaque;      /* some object does not report its changes */
  struct error failure; /* why the last commit has failed, or empty */
};

/* What reserve.c knows of the disk's free space. */
struct reserve {
  struct waiter recheck; /* must be first */
  struct durable *log;   /* any log whose changes hold the gate, or null */
  int64_t measured_us;
  int64_t taken_bytes; /* the node's count at that time */
  uint64_t room_bytes;
  uint64_t store_bytes; /* what the store's files took at that time */
  uint64_t waste_bytes; /* see reserve_note_waste */
  const char *reported; /* why changes are refused, as the log says; or null */
  bool is_measured;
  bool covers_copy; /* the store has an object that compacts itself */
};

/* A zeroed struct is an open gate. */
struct gate {
  struct waiter waiter; /* must be first */
  struct waiter later;  /* syncs the changes that no message waits for */
  bool is_used;         /* whether a log or the store has ever asked for the gate */
  struct durable *logs; /* the logs that have gated changes which are not synced */
  uint64_t stamp;       /* of the latest gated change */
  bool has_failed_sync; /* one of those logs cannot be synced at present */
  bool has_warned;      /* the node's log says why messages are refused */
  struct gate_store store;
  struct reserve reserve;

  struct bytes held;   /* the waiting messages, each with a header */
  size_t first;        /* the offset of the oldest header */
  uint64_t held_stamp; /* the stamp when the newest message was held */
  uint64_t tickets;    /* the number of messages that were ever held */
  uint64_t leaving;    /* the ticket of the held message that is being sent; else 0 */
};

#endif

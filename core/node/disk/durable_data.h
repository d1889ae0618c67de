/* durable_data.h - the fields of a log on disk, which durable.c, gate.c and disk_health.c share. */
#ifndef HEARSAY_NODE_DISK_DURABLE_DATA_H
#define HEARSAY_NODE_DISK_DURABLE_DATA_H

#include "node/disk/recovery.h"
#include "node/node_data.h"
#include "store/compaction.h"
#include "store/log.h"
#include "store/wal.h"

/* What disk_health.c knows of a log. */
struct disk_health {
  struct waiter retry; /* must be first */
  struct error why;    /* why the log's writes fail; empty while they work */
  uint64_t needed;     /* the writes work again once the change with this number is durable */
};

struct durable {
  struct node *node;
  struct log *log;
  struct bytes name; /* of the file */
  struct wal wal;
  /* durable_sync, and a form of it that blocks. They serve the units that durable.c itself calls */
  int (*sync)(struct durable *d, struct error *e);
  int (*sync_now)(struct durable *d, struct error *e);
  struct recovered found;
  struct heap waiting; /* tasks that wait for a sync */
  int64_t resume_us;   /* no conversion is tried again before this time */
  struct compaction compaction;
  struct heap_item disk_wait; /* in the node's `disk_waits` while a task waits for a sync */
  bool is_gated;              /* whether all its changes hold the node's output back; see gate.h */
  struct gated_log gated;
  struct disk_health health;
  bool lacks_room;     /* for a compaction, and the node's log says so */
  bool is_compacting;  /* in the background */
  bool was_refused;    /* the last write has failed */
  int compacts_itself; /* no handler waits for the result of the compaction under way */
};

/* Notes that a task or a message is about to wait for a sync, so that the node can slow its clients
 * down. */
static inline void durable_note_wait(struct durable *d)
{
  if (d->disk_wait.sequence == 0)
    heap_insert(&d->node->disk_waits, &d->disk_wait, d->node->taken_bytes);
}

#endif

/* durable.h - connects logs (store/log.h) to a write-ahead log (store/wal.h) in a node's file. */
#ifndef HEARSAY_NODE_DURABLE_H
#define HEARSAY_NODE_DURABLE_H

#include "node/disk_health.h"
#include "node/node_data.h"
#include "node/recovery.h"
#include "node/task.h"
#include "store/compaction.h"
#include "store/log.h"
#include "store/wal.h"

struct durable {
  struct node *node;
  struct log *log;
  struct bytes name; /* of the file */
  struct wal wal;
  struct recovered found;
  struct heap waiting; /* tasks that wait for a sync */
  int64_t resume_us;   /* no conversion is tried again before this time */
  struct compaction compaction;
  struct heap_item disk_wait; /* in the node's `disk_waits` while a task waits for a sync */
  int is_gated;               /* whether all its changes hold the node's output back; see gate.h */
  struct gated_log gated;
  struct disk_health health;
  int lacks_room;      /* for a compaction, and the node's log says so */
  int is_compacting;   /* in the background */
  int was_refused;     /* the last write has failed */
  int compacts_itself; /* no handler waits for the result of the compaction under way */
};

/* Replays the named file into an empty log, or creates the file (node/recovery.h). Then it records
 * all changes of the log. The node must have its id. Returns 0; or -1 with `e` filled if the file
 * is unreadable or damaged, and then the file is unchanged. O(its length). */
int durable_open(struct durable *d, struct node *n, struct log *log, struct slice name,
                 struct error *e);

/* Closes the file, if it is open. Waiting tasks resume with an error. */
void durable_close(struct durable *d);

/* As wal_sync. A log that was opened on a full disk becomes writable here once there is room.
 * The changes may be durable when it returns. */
int durable_sync(struct durable *d, struct error *e);

/* Syncs all changes, and blocks the node until that is done. Returns 0, or -1 with `e` filled. */
int durable_sync_now(struct durable *d, struct error *e);

/* Notes that a task is about to wait for a sync, so that the node can slow its clients down. */
void durable_note_wait(struct durable *d);

/* Starts a compaction: copies the log into a new file that will replace the old one. One also
 * starts by itself (store/compaction.h). Returns 0, or -1 with wal.given_up filled. */
int durable_rewrite(struct durable *d);

#endif

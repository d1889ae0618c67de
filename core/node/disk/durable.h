/* durable.h - connects logs (store/log.h) to a write-ahead log (store/wal.h) in a node's file. */
#ifndef HEARSAY_NODE_DISK_DURABLE_H
#define HEARSAY_NODE_DISK_DURABLE_H

#include "node/disk/durable_data.h"
#include "node/tasks/task.h"

/* Replays the named file into an empty log, or creates the file (node/disk/recovery.h). Then it records
 * all changes of the log. The node must have its id. Returns 0; or -1 with `e` filled if the file
 * is unreadable or damaged, and then the file is unchanged. O(its length). */
[[nodiscard]] int durable_open(struct durable *d, struct node *n, struct log *log,
                               struct slice name, struct error *e);

/* Closes the file, if it is open. Waiting tasks resume with an error. */
void durable_close(struct durable *d);

/* As wal_sync. A log that was opened on a full disk becomes writable here once there is room.
 * The changes may be durable when it returns. */
[[nodiscard]] int durable_sync(struct durable *d, struct error *e);

/* As wal_verify, but it writes a deleted file again. Returns 0, or -1 with `e` filled. */
[[nodiscard]] int durable_verify(struct durable *d, struct error *e);

/* Starts a compaction: copies the log into a new file that will replace the old one. One also
 * starts by itself (store/compaction.h). Returns 0, or -1 with wal.given_up filled. */
[[nodiscard]] int durable_rewrite(struct durable *d);

/* Compacts the log and blocks until that is done, in place of any compaction under way. It logs a
 * failure. */
void durable_rewrite_now(struct durable *d);

/* As wal_release, and reports a write that fails. */
void durable_release(struct durable *d);

#endif

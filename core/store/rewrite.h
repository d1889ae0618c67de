/* rewrite.h - compacts or converts a write-ahead log: copies the records that still count into a
 * new file, syncs it, and renames it over the old one.
 *
 * A rewrite starts in the state WAL_IDLE. Both ways to start one take the new file over in any case. They return 0; or
 * -1 with `given_up` filled. The log has one whole file at every moment. */
#ifndef HEARSAY_STORE_REWRITE_H
#define HEARSAY_STORE_REWRITE_H

#include "store/wal.h"

/* Works in steps. Each copies a piece and starts a sync of it, whose end starts the next step. The
 * log is used and synced as usual meanwhile. It is over when the state is WAL_IDLE again. */
int rewrite_begin(struct wal *w, struct file *file);

/* Does all of it, and blocks. Then all changes are durable. It does not call `changed`, and a sync
 * that was under way may never do so. */
int rewrite_now(struct wal *w, struct file *file);

/* Ends a rewrite in any state, and does not call `changed`. An unfinished file stays, for the next
 * rewrite to reset. */
void rewrite_cancel(struct wal *w);

#endif

/* rewrite.h - compacts or converts a write-ahead log: copies the records that still count into a
 * new file, syncs it, and renames it over the old one.
 *
 * The log must be in the state WAL_IDLE when a rewrite starts. rewrite_begin and rewrite_now take
 * ownership of `file`, even if they fail. They return 0, or -1 with the log's `given_up` filled.
 * The log has one complete file at every moment. */
#ifndef HEARSAY_STORE_REWRITE_H
#define HEARSAY_STORE_REWRITE_H

#include "store/wal.h"

/* Starts a rewrite in the background. Each step copies a piece and starts a sync, and the end of
 * that sync starts the next step. Meanwhile the log is used and synced as usual. The rewrite is
 * over when the state is WAL_IDLE again. */
int rewrite_begin(struct wal *w, struct file *file);

/* Does the whole rewrite, and blocks until it is done. Afterwards all changes are durable. It does
 * not call the log's `changed`, and a sync that was under way may never call it either. */
int rewrite_now(struct wal *w, struct file *file);

/* Cancels a rewrite in any state, without calling `changed`. An unfinished new file stays on disk,
 * and the next rewrite truncates it. */
void rewrite_cancel(struct wal *w);

#endif

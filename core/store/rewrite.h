/* rewrite.h - compacts or converts a write-ahead log: copies the records that still count into a
 * new file, syncs it, and renames it over the old one.
 *
 * Both functions need the state WAL_IDLE, and take the new file over in any case. They return 0; or
 * -1 with `given_up` filled. The log has one whole file at every moment. */
#ifndef HEARSAY_STORE_REWRITE_H
#define HEARSAY_STORE_REWRITE_H

#include "store/wal.h"

/* Works in steps. Each copies a piece and starts a sync of it, whose end starts the next step. The
 * log is used and synced as usual meanwhile. It is over when the state is WAL_IDLE again. */
int rewrite_begin(struct wal *w, struct file *file);

/* Does all of it, and blocks. No sync may be under way. */
int rewrite_now(struct wal *w, struct file *file);

#endif

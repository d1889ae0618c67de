/* unsynced.h - the changes to the node's files that a power failure may take.
 *
 * Before each change of a file we keep the bytes that it replaces, until a sync. A power failure
 * undoes some of these changes. The model is kinder than POSIX, and close to ext4:
 *
 * - A write of up to a page, or an append of up to 64 KiB, survives whole or not at all. A longer
 *   one may be torn at a page.
 * - A file keeps its changes up to some point. It may also lose an earlier write in place, if no
 *   surviving one shares a page with it.
 * - msync, and a write with O_DSYNC, sync only their own pages, and the size of the file.
 * - Creations and renames survive in their order, up to some point. A sync of any file or folder
 *   makes them all durable, and so does a removal.
 *
 * A `mark` is a value of node.tries. It stands for the changes up to that call. */
#ifndef HEARSAY_SUPERVISOR_FILES_UNSYNCED_H
#define HEARSAY_SUPERVISOR_FILES_UNSYNCED_H

#include "supervisor/files/tree.h"

/* Call these before the change. `size` is that of the file. */
void unsynced_write(struct content *c, off_t size, off_t at, size_t count);
void unsynced_resize(struct content *c, off_t size, off_t new_size);

/* The program has a shared mapping that it may write, perhaps after mprotect. From now on we also
 * find its changes by comparing. */
void unsynced_map(struct content *c);

/* Begins the thread's sync of a range of a file, or with NULL of all files. This may inject calls. */
void unsynced_begin_sync(struct thread *t, struct content *c, off_t at, off_t end);

/* Ends it. What was written meanwhile is not durable yet. */
void unsynced_end_sync(struct thread *t);

/* Makes the changes of all files durable, up to a mark. */
void unsynced_settle(uint64_t mark);

/* Does as Linux does for a server: every 5 s, what is 30 s old reaches the disk. Call it before each
 * turn, also before a power failure. */
void unsynced_write_back(int64_t now, int is_new_run);

/* A sync has failed: see DISK_FAILS. */
void unsynced_discard(struct content *c);

/* Decides what survives a power failure, and notes what does not. All processes must have ended.
 * Returns the number of changes that it has undone, of bytes and of names. */
size_t unsynced_lose(uint64_t seed, int leaves_zeros);

#endif

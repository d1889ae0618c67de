/* volume.h - decides what is durable on a simulated disk, as ext4 does with its default options.
 *
 * A host keeps the bytes and the names as a program sees them, and announces each change before it
 * makes it. The volume remembers how to undo the change until it is durable. It does no I/O.
 *
 * - A sync makes the earlier writes to its pages durable, and the sizes that the file was given.
 * - Creations, renames and removals go through one journal, and become durable in their order. A sync
 *   of a folder commits all of them. A sync of a file commits them up to the file's own last entry:
 *   its creation, a new size, a new block, or, unless the sync is only for data, a rename.
 * - A failed sync leaves its pages readable but clean, so no later sync writes them. They are lost
 *   when they are evicted or the power fails, unless the program writes to them again. Each open file
 *   gets the error once (Linux's Documentation/filesystems/vfs.rst; Rebello et al., "Can Applications
 *   Recover from fsync Failures?", 2020).
 * - A file takes a block for each page that was written or reserved. A hole takes none.
 *
 * crash.h has what a power failure leaves, and tests/reference/ext4 compares all this with ext4.
 * A `mark` is a value of a counter of changes. It stands for all changes up to that one. */
#ifndef HEARSAY_DISK_VOLUME_H
#define HEARSAY_DISK_VOLUME_H

#include "disk/host.h"

/* Commits the journal, and leaves an unused volume. The host frees the files afterwards. */
void volume_reset(struct volume *v);

/* The file has no name, and no power failure can give it one. Call this while it can still be read. */
void volume_unlink(struct volume *v, struct volume_file *f);

/* The file has no name and is not open, so others can have its blocks. This may be repeated. */
void volume_free_blocks(struct volume *v, struct volume_file *f);

/* The same, and it frees the file's memory. */
void volume_free_file(struct volume *v, struct volume_file *f);

/* --- bytes. Those that return an int return 0, or -1 on out of memory. `size` is the present one. */

int volume_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count);
int volume_punch(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count);
int volume_resize(struct volume *v, struct volume_file *f, int64_t size, int64_t new_size);

/* Announces a write to one page that has happened already. */
int volume_wrote(struct volume *v, struct volume_file *f, int64_t at, struct slice before);

/* --- space */

/* A full volume has only the blocks that were freed since it became full. */
void volume_set_full(struct volume *v, int is_full);

/* How many bytes from the beginning of a range there is room for. */
int64_t volume_room(struct volume *v, struct volume_file *f, int64_t at, int64_t count);

/* A write has found too little room. If that is past the end of the file, ext4 gives up the blocks
 * that are reserved further on, and tries again. Returns the room that there is then. */
int64_t volume_retry_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at,
                           int64_t count);

/* Takes the blocks of a range, as fallocate does. */
int volume_reserve(struct volume *v, struct volume_file *f, int64_t at, int64_t count);

/* The blocks that a file takes. The first call counts its data, so call it before mapping the file. */
int64_t volume_blocks(struct volume *v, struct volume_file *f);

/* --- names */

/* Announces that a name passes from one file to another; either may be NULL. With `is_same_call` the
 * change survives if and only if the previous one does. */
void volume_rename(struct volume *v, struct volume_name *n, struct volume_file *from,
                   struct volume_file *to, int is_same_call);

/* Whether the latest change of the file's names is not durable yet. */
int volume_has_new_name(const struct volume *v, const struct volume_file *f);

/* Makes all changes of names durable. */
void volume_commit(struct volume *v);

/* --- syncs */

enum volume_scope {
  VOLUME_DATA,   /* fdatasync, msync, O_DSYNC */
  VOLUME_FILE,   /* fsync, O_SYNC */
  VOLUME_FOLDER, /* either call, for a folder */
  VOLUME_DISK,   /* syncfs */
  VOLUME_SILENT  /* sync, which reports no error */
};

struct volume_sync {
  enum volume_scope scope;
  struct volume_file *file; /* NULL for the last three scopes */
  int64_t at, end;          /* its range of the file */

  int has_failed;
  uint64_t mark, names_mark, failures;
};

/* Begins a sync, whose first four fields are set. It does not cover later changes. */
void volume_begin_sync(struct volume *v, struct volume_sync *s);

/* Whether a sync has pages of a file to write, or with NULL names. Otherwise it cannot fail. */
int volume_must_write(const struct volume *v, const struct volume_sync *s,
                      const struct volume_file *f);

/* The sync cannot write to a file: its own, or any for a sync of the whole disk. */
void volume_fail_sync(struct volume *v, struct volume_sync *s, struct volume_file *f);

/* Ends a sync. `errors` are the bits of the open file that it was called on, and it updates them.
 * Returns 0, or -1 if the caller gets an error. */
int volume_end_sync(struct volume *v, const struct volume_sync *s, unsigned *errors);

/* Syncs all files and names, in no time. */
void volume_sync_all(struct volume *v);

/* Does as Linux does in the background. Every 5 s it commits the names that are 5 s old, and writes
 * the pages that are 30 s old. */
void volume_write_back(struct volume *v, int64_t now_ns);

/* Drops the pages of a range that a failed sync has left, so that they read as on the disk. */
void volume_evict(struct volume *v, struct volume_file *f, int64_t at, int64_t end);

#endif

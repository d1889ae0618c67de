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
 * crash.h has what a power failure leaves, and tests/sim/reference/ext4 compares all this with
 * ext4. A `mark` is a value of a counter of changes. It stands for all changes up to that one.
 *
 * The simulated disk differs from ext4 in these ways:
 *
 * - A file that replaces another is not written early, as ext4's auto_da_alloc would do, and a new
 *   timestamp makes no name durable. So the model is harsher.
 * - Reads, renames and creations of files never fail.
 * - On a full disk, a write stops at the first page that does not fit, while a recent kernel may
 *   refuse several pages together. A write to a mapped hole works, where Linux sends SIGBUS.
 * - statfs shows the same free space whenever the disk is not full.
 * - After a failed sync, an evicted new block reads as zeros. A recent kernel gives EIO until the
 *   disk is mounted again. A kill evicts pages, and so does POSIX_FADV_DONTNEED, but a program that
 *   exits by itself finds them still there.
 * - Writes to a file without a name (O_TMPFILE) are durable once the file gets one.
 * - msync reports a failure only while the fault lasts, or if no other call has reported it.
 * - A script's append may be torn at any byte, and a full disk refuses it whole. Damage never cuts
 *   a script's file to nothing, since an empty log opens as a new one.
 *
 * WebAssembly has simpler rules, which lua/sim/engines/wasm/unsynced.js lists. */
#ifndef HEARSAY_SIM_DISK_VOLUME_H
#define HEARSAY_SIM_DISK_VOLUME_H

#include "sim/disk/host.h"

/* Commits the journal, and resets the volume to its initial state. The host frees the files
 * afterwards. */
void volume_reset(struct volume *v);

/* Tells the volume that a file has lost its last name, and that no power failure can bring a name
 * back. Call this while the file can still be read. */
void volume_unlink(struct volume *v, struct volume_file *f);

/* Releases the blocks of a file that has no name and is not open, so that other files can use them.
 * A repeated call has no effect. */
void volume_free_blocks(struct volume *v, struct volume_file *f);

/* Releases the blocks of a file as volume_free_blocks does, and frees the memory that the volume
 * holds for the file. */
void volume_free_file(struct volume *v, struct volume_file *f);

/* --- bytes. The host calls the next three functions before it changes a file, and passes the
 * file's current size as `size`. All functions of this section return 0, or -1 on out of memory. */

/* Announces a write of `count` bytes at offset `at`. */
int volume_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count);

/* Announces that a hole is punched into a range, which then reads as zeros. */
int volume_punch(struct volume *v, struct volume_file *f, int64_t size, int64_t at, int64_t count);

/* Announces that a file is truncated or extended to `new_size`. */
int volume_resize(struct volume *v, struct volume_file *f, int64_t size, int64_t new_size);

/* Announces a write within one page after it has happened. `before` holds the overwritten bytes. */
int volume_wrote(struct volume *v, struct volume_file *f, int64_t at, struct slice before);

/* --- space */

/* Sets whether the volume is full. A full volume can allocate only the blocks that were freed since
 * it became full. */
void volume_set_full(struct volume *v, bool is_full);

/* Returns how many bytes at the start of a range fit on the volume. */
int64_t volume_room(struct volume *v, struct volume_file *f, int64_t at, int64_t count);

/* Call this when a write finds too little room. If the room runs out past the end of the file, this
 * releases the blocks that are reserved further on, as ext4 does before it retries. Returns how
 * many bytes of the write fit afterwards. */
int64_t volume_retry_write(struct volume *v, struct volume_file *f, int64_t size, int64_t at,
                           int64_t count);

/* Reserves the blocks of a range, as fallocate does. Returns 0, or -1 on out of memory. */
[[nodiscard]] int volume_reserve(struct volume *v, struct volume_file *f, int64_t at,
                                 int64_t count);

/* Returns the number of blocks that a file uses. The first call scans the file for data, so make
 * that call before the file is mapped. */
int64_t volume_blocks(struct volume *v, struct volume_file *f);

/* --- names */

/* Announces that a name which referred to the file `from` now refers to the file `to`. `from` is
 * NULL for a new name, and `to` is NULL for a removed name. If `is_same_call` is set, the change
 * survives a power failure if and only if the previous change does. */
void volume_rename(struct volume *v, struct volume_name *n, struct volume_file *from,
                   struct volume_file *to, bool is_same_call);

/* Returns whether the latest change of the file's names is not durable yet. */
bool volume_has_new_name(const struct volume *v, const struct volume_file *f);

/* Makes all changes of names durable. */
void volume_commit(struct volume *v);

/* --- syncs */

enum volume_scope {
  VOLUME_DATA,   /* fdatasync, msync, O_DSYNC */
  VOLUME_FILE,   /* fsync, O_SYNC */
  VOLUME_FOLDER, /* fsync or fdatasync of a folder */
  VOLUME_DISK,   /* syncfs */
  VOLUME_SILENT  /* sync, which reports no error */
};

struct volume_sync {
  enum volume_scope scope;
  struct volume_file *file; /* NULL for the last three scopes */
  int64_t at, end;          /* the range of the file to sync */

  bool has_failed;
  uint64_t mark, names_mark, failures;
};

/* Begins a sync. The caller must set `scope`, `file`, `at` and `end`. The sync does not cover
 * changes that are made after this call. */
void volume_begin_sync(struct volume *v, struct volume_sync *s);

/* Returns whether a sync has pages of `f` to write or, if `f` is NULL, changes of names to commit.
 * A sync that has nothing to write cannot fail. */
bool volume_must_write(const struct volume *v, const struct volume_sync *s,
                       const struct volume_file *f);

/* Records that a sync fails to write the pages of `f`. `f` is the sync's own file, or any file if
 * the sync covers the whole disk. */
void volume_fail_sync(struct volume *v, struct volume_sync *s, struct volume_file *f);

/* Ends a sync. `errors` points to the error bits of the open file on which the sync was called, and
 * the bit that the sync reports is cleared. Returns 0, or -1 if the program gets an error. */
[[nodiscard]] int volume_end_sync(struct volume *v, const struct volume_sync *s, unsigned *errors);

/* Makes all changes of files and names durable at once. */
void volume_sync_all(struct volume *v);

/* Simulates the background write-back of Linux. Every 5 s, it commits the changes of names that are
 * at least 5 s old, and writes the pages that are at least 30 s old. */
void volume_write_back(struct volume *v, int64_t now_ns);

/* Evicts the pages in a range that a failed sync did not write, so that reads return the bytes that
 * are on the disk. */
void volume_evict(struct volume *v, struct volume_file *f, int64_t at, int64_t end);

#endif

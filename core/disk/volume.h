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
 * crash.h has what a power failure leaves, and tests/ext4 compares all this with a real ext4.
 * A `mark` is a value of a counter of changes. It stands for all changes up to that one. */
#ifndef HEARSAY_DISK_VOLUME_H
#define HEARSAY_DISK_VOLUME_H

#include "base/map.h"
#include "disk/blocks.h"

enum { VOLUME_PAGE = 4096, VOLUME_AGES = 7 };

/* A file or a folder. All zeroes is a valid one, whose present bytes are durable. */
struct volume_file {
  int is_in_memory;     /* set by the host: it takes no blocks */
  int was_synced;       /* ever */
  int has_reached_disk; /* a write to it, by a sync or in time */
  int has_lost_writes;  /* in the latest power failure */
  int is_freed;         /* by volume_free_blocks */

  /* The rest is private. */
  int is_unlinked;      /* for good, so its changes need no undoing */
  int is_counted;       /* `taken` and `written` are set */
  int has_unseen_error; /* no sync has reported it yet */
  uint64_t failures, made_mark, named_mark;
  struct bytes changes; /* see changes.h */
  struct map saved_whole;
  struct blocks taken, written;
};

/* The first member of the host's record of how to undo a change of a name. */
struct volume_name {
  struct volume_name *older, *newer;
  uint64_t mark;
  int64_t held_blocks;
};

/* The errors that an open file has yet to report. The host keeps these bits for each. */
enum { VOLUME_FILE_ERROR = 1, VOLUME_DISK_ERROR = 2 };

struct volume;

struct volume_host {
  /* Iterates in a fixed order. NULL comes before the first file, and after the last. */
  struct volume_file *(*next)(struct volume *v, struct volume_file *f);

  /* A path of the file, or NULL if it has no name. */
  const char *(*path)(struct volume_file *f);

  int64_t (*size)(struct volume_file *f);
  void (*resize)(struct volume_file *f, int64_t size);

  /* The range is within the file. For NULL, `write` writes zeros. */
  void (*read)(struct volume_file *f, int64_t at, char *bytes, size_t count);
  void (*write)(struct volume_file *f, int64_t at, const char *bytes, size_t count);

  /* Returns the first offset from `at` on that is not in a hole, or -1. Sets where the next hole is. */
  int64_t (*find_data)(struct volume_file *f, int64_t at, int64_t *hole);

  /* Frees a record. Unless the change is durable, it first undoes it. */
  void (*end_name)(struct volume_name *n, int is_durable);

  /* May be NULL. Announces the writes that the host learns of late, such as those to a mapping. */
  void (*find_writes)(struct volume_file *f);

  /* May be NULL. Sets an error bit of all that have the file open; with NULL, any file. */
  void (*flag_open_files)(struct volume_file *f, unsigned error);
};

/* See damage.h. */
struct volume_repair {
  struct volume_file *file; /* NULL: there is nothing to repair */
  int64_t at, size;
  uint8_t mask;     /* 0: the file was cut */
  struct bytes old; /* from `at` on */
};

/* Set `host`, and the rest to zero. A host may read `is_full`, `free_blocks` and `failures`. */
struct volume {
  const struct volume_host *host;
  int is_full;
  int64_t free_blocks; /* while it is full: those that were freed since */
  uint64_t failures;   /* of syncs that have lost writes */

  int has_unseen_error;
  uint64_t mark;
  struct volume_name *oldest, *newest; /* the journal */
  size_t name_count;
  int64_t held_blocks;                /* of removed files that the journal can bring back */
  int64_t period;                     /* of the write-back */
  uint64_t period_marks[VOLUME_AGES]; /* at the beginnings of the last periods */
  struct volume_repair repair;
};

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

/* Whether the file has writes that a sync would write. */
int volume_is_dirty(const struct volume_file *f);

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

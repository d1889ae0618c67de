/* host.h - the state of a volume (volume.h), and the callbacks that its host provides. The host is
 * the code that stores the bytes and the names of the files. */
#ifndef HEARSAY_SIM_DISK_HOST_H
#define HEARSAY_SIM_DISK_HOST_H

#include "base/map.h"
#include "sim/disk/blocks.h"

enum { VOLUME_PAGE = 4096, VOLUME_AGES = 7 };

/* A file or a folder. A zeroed struct is valid, and describes a file whose current bytes are
 * durable. */
struct volume_file {
  bool is_in_memory;     /* the host sets this for a file that uses no disk blocks */
  bool was_synced;       /* a sync of the file has succeeded at least once */
  bool has_reached_disk; /* a sync or the background write-back has written some change */
  bool has_lost_writes;  /* the latest power failure undid some of the file's changes */
  bool is_freed;         /* volume_free_blocks has released the file's blocks */

  /* The rest is private. */
  bool is_unlinked;      /* the file has no name for good, so its changes need no undo records */
  bool is_counted;       /* `taken` and `written` have been initialized */
  bool has_unseen_error; /* a write to the disk has failed, and no sync has reported that yet */
  uint64_t failures, made_mark, named_mark;
  struct bytes changes; /* see changes.h */
  struct map saved_whole;
  struct blocks taken, written;
};

/* An entry of the journal. The host keeps an undo record for each change of a name, and this struct
 * must be the first member of that record. */
struct volume_name {
  struct volume_name *older, *newer;
  uint64_t mark;
  int64_t held_blocks;
};

/* Bits for the errors that an open file has yet to report. The host stores these bits with each
 * open file. */
enum { VOLUME_FILE_ERROR = 1, VOLUME_DISK_ERROR = 2 };

struct volume;

struct volume_host {
  int never_preallocates; /* files have no preallocated space, so zeros at their end are data */
  bool is_never_emptied;  /* damage never empties a file, since an empty log looks like a new log */

  /* Returns the file after `f`, in a fixed order. Returns the first file if `f` is NULL, and NULL
   * after the last file. */
  struct volume_file *(*next)(struct volume *v, struct volume_file *f);

  /* Returns a path of the file, or NULL if the file has no name. */
  const char *(*path)(struct volume_file *f);

  int64_t (*size)(struct volume_file *f);
  void (*resize)(struct volume_file *f, int64_t size);

  /* Reads a range that lies within the file. */
  void (*read)(struct volume_file *f, int64_t at, char *bytes, size_t count);
  /* Writes a range that lies within the file. If `bytes` is NULL, it writes zeros. */
  void (*write)(struct volume_file *f, int64_t at, const char *bytes, size_t count);

  /* Returns the first offset from `at` on that is not in a hole, or -1 if there is none. Sets
   * `*hole` to the offset of the next hole. */
  int64_t (*find_data)(struct volume_file *f, int64_t at, int64_t *hole);

  /* Frees the undo record of a change of a name. If `is_durable` is 0, it first undoes the
   * change. */
  void (*end_name)(struct volume_name *n, bool is_durable);

  /* Announces the writes that the host only detects afterwards, such as writes to a mapped file.
   * This callback may be NULL. */
  void (*find_writes)(struct volume_file *f);

  /* Sets the bit `error` on every open file that refers to `f`, or on all open files if `f` is
   * NULL. This callback may be NULL. */
  void (*flag_open_files)(struct volume_file *f, unsigned error);
};

/* The data that is needed to undo the latest damage (see damage.h). */
struct volume_repair {
  struct volume_file *file; /* NULL if there is nothing to repair */
  int64_t at, size;
  uint8_t mask;     /* the flipped bit, or 0 if the file was truncated */
  struct bytes old; /* the original bytes from `at` on */
};

/* To initialize a volume, set `host` and zero the other fields. A host may read `is_full`,
 * `free_blocks` and `failures`. */
struct volume {
  const struct volume_host *host;
  bool is_full;
  int64_t free_blocks; /* the blocks that were freed since the volume became full */
  uint64_t failures;   /* counts the times that a failed sync has lost writes of a file */

  bool has_unseen_error;
  uint64_t mark;
  struct volume_name *oldest, *newest; /* the journal: changes of names that are not durable yet */
  size_t name_count;
  /* the blocks of removed files that a power failure can bring back */
  int64_t held_blocks;
  /* the number of the current write-back period, which lasts 5 s */
  int64_t period;
  uint64_t period_marks[VOLUME_AGES]; /* the value of `mark` at the start of each recent period */
  struct volume_repair repair;
};

#endif

/* host.h - the state of a volume (volume.h), and what its host provides. */
#ifndef HEARSAY_DISK_HOST_H
#define HEARSAY_DISK_HOST_H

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
  int never_preallocates; /* so zeros at the end of a file are data */
  int is_never_emptied;   /* by damage, since an empty log looks like a new one */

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

#endif

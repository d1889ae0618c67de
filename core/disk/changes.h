/* changes.h - the changes of a file that are not durable yet. Private to core/disk. */
#ifndef HEARSAY_DISK_CHANGES_H
#define HEARSAY_DISK_CHANGES_H

#include "disk/host.h"

enum change_kind {
  CHANGE_WRITE,
  CHANGE_RESIZE, /* its range is empty, and lies at the new size */
  CHANGE_CUT     /* a page that the resize before it has cut off */
};

enum block_state { BLOCK_HOLE, BLOCK_RESERVED, BLOCK_WRITTEN };

/* A change within one page. A disk writes whole pages, so if a change reaches it, all earlier ones of
 * that page do. Changes with one mark come from one call. */
struct change {
  uint64_t mark;
  int64_t at, end;
  int64_t size; /* of the file before; -1 if the change leaves it, or the new size is durable */
  enum change_kind kind;
  enum block_state block; /* before */
  int has_failed;         /* no sync will write it */
  int is_chosen;          /* scratch, for a pass over the changes */
  size_t saved;           /* the old bytes from `at` on; the rest of the range had zeros */
  char old[];
};

/* Oldest first. */
static inline struct change **changes_of(const struct volume_file *f)
{
  return (struct change **)(void *)f->changes.data;
}

static inline size_t changes_count(const struct volume_file *f)
{
  return f->changes.length / sizeof(struct change *);
}

/* The number of pages that so many bytes need. */
static inline int64_t changes_pages(int64_t bytes)
{
  return bytes / VOLUME_PAGE + (bytes % VOLUME_PAGE != 0);
}

/* Appends a copy of a change, which has its old bytes from `old`, or if that is NULL from the file.
 * Returns 0, or -1 on out of memory. */
int changes_add(struct volume *v, struct volume_file *f, const struct change *change,
                const char *old);

/* Also chooses each change that lies under a later chosen one. */
void changes_choose_covered(struct volume_file *f);

/* Frees the chosen changes, or all. */
void changes_drop_chosen(struct volume_file *f);
void changes_drop_all(struct volume_file *f);

/* Restores the bytes and the block of a change, in a file of that size. Undo the newest first. */
void changes_undo(struct volume *v, struct volume_file *f, const struct change *c, int64_t size);

/* Sets the state of some blocks, and counts the space. Returns 0, or -1 on out of memory. */
int changes_set_blocks(struct volume *v, struct volume_file *f, int64_t first, int64_t end,
                       enum block_state state);

/* A set of pages. All zeroes is an empty one. When memory runs out it has all pages, which only
 * makes more changes survive. */
struct pages {
  struct map map;
  int has_all;
};

/* These ignore a change without bytes. */
void pages_add(struct pages *p, const struct change *c);
int pages_have(const struct pages *p, const struct change *c);

#endif

/* changes.h - the changes of a file that are not durable yet. Private to core/sim/disk. */
#ifndef HEARSAY_SIM_DISK_CHANGES_H
#define HEARSAY_SIM_DISK_CHANGES_H

#include "sim/disk/host.h"

enum change_kind {
  CHANGE_WRITE,
  CHANGE_RESIZE, /* its range is empty: `at` and `end` are both the new size */
  CHANGE_CUT     /* a page that the preceding CHANGE_RESIZE cut off */
};

enum block_state { BLOCK_HOLE, BLOCK_RESERVED, BLOCK_WRITTEN };

/* The undo record of a change within one page. A disk writes whole pages, so if a change reaches
 * the disk, all earlier changes of its page do too. Changes that share a mark come from the same
 * call. */
struct change {
  uint64_t mark;
  int64_t at, end;
  /* The file's size before the change. It is -1 if the change did not alter the size, or if the new
   * size is durable. */
  int64_t size;
  enum change_kind kind;
  enum block_state block; /* the state of the page's block before the change */
  bool has_failed;        /* a sync failed to write the change, and no later sync retries */
  bool is_chosen;         /* a temporary flag, with which a pass selects changes */
  /* The length of `old`, which holds the old bytes from `at` on. The rest of the range held
   * zeros. */
  size_t saved;
  char old[];
};

/* Returns the array of the file's changes, oldest first. */
static inline struct change **changes_of(const struct volume_file *f)
{
  return (struct change **)(void *)f->changes.data;
}

static inline size_t changes_count(const struct volume_file *f)
{
  return f->changes.length / sizeof(struct change *);
}

/* Returns the number of pages that are needed to hold `bytes` bytes. */
static inline int64_t changes_pages(int64_t bytes)
{
  return bytes / VOLUME_PAGE + (bytes % VOLUME_PAGE != 0);
}

/* Appends a copy of `change` to the file's changes. The old bytes are copied from `old`, or read
 * from the file if `old` is NULL. Returns 0, or -1 on out of memory. */
[[nodiscard]] int changes_add(struct volume *v, struct volume_file *f, const struct change *change,
                              const char *old);

/* Sets `is_chosen` on each change whose page has a later change that is chosen. */
void changes_choose_covered(struct volume_file *f);

/* Removes and frees the changes that have `is_chosen` set. */
void changes_drop_chosen(struct volume_file *f);

/* Removes and frees all changes of the file. */
void changes_drop_all(struct volume_file *f);

/* Restores the bytes and the block state from before a change. Bytes past `size`, the size of the
 * file, are skipped. The caller must undo changes from newest to oldest. */
void changes_undo(struct volume *v, struct volume_file *f, const struct change *c, int64_t size);

/* Sets the state of the blocks from `first` up to `end`, and updates the free space of a full
 * volume. Returns 0, or -1 on out of memory. */
[[nodiscard]] int changes_set_blocks(struct volume *v, struct volume_file *f, int64_t first,
                                     int64_t end, enum block_state state);

/* A set of pages. A zeroed struct is an empty set. If memory runs out, the set counts as containing
 * every page, which only makes more changes survive. */
struct pages {
  struct map map;
  bool has_all;
};

/* Adds the page of a change to the set, unless the change's range is empty. */
void pages_add(struct pages *p, const struct change *c);

/* Returns whether the page of a change is in the set, or 0 if the change's range is empty. */
bool pages_have(const struct pages *p, const struct change *c);

#endif

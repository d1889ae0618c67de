/* entries.h - the entries of one log, in the order of their offsets.
 *
 * The entries are stored in blocks of up to ENTRIES_A_BLOCK. A block keeps their JSON text
 * contiguous, so a read only copies bytes, and an insert in the middle moves only the entries of
 * one block. */
#ifndef HEARSAY_STORE_ENTRIES_H
#define HEARSAY_STORE_ENTRIES_H

#include "base/bytes.h"

enum { ENTRIES_A_BLOCK = 512 };

/* A zero-initialised struct is empty. */
struct entries {
  size_t count;
  size_t size_bytes; /* the memory in use */
  size_t text_bytes; /* the length of all entries as JSON */

  /* private */
  struct entries_block *blocks; /* no block is empty */
  size_t block_count, block_capacity;
};

void entries_free(struct entries *e);

/* Returns the highest offset. There must be at least one entry. */
int64_t entries_last(const struct entries *e);

/* Adds an entry and returns 1. If the offset already has an entry, returns 0 with that entry's
 * value in `old`. Returns -1 on out of memory, and then the entries are unchanged. */
[[nodiscard]] int entries_insert(struct entries *e, int64_t offset, struct slice value,
                                 struct slice *old);

/* Removes the entry at an offset, which must have one. */
void entries_remove(struct entries *e, int64_t offset);

/* Removes the entries below an offset, and frees their memory. */
void entries_trim(struct entries *e, int64_t start);

/* Consecutive entries. */
struct entries_range {
  struct slice text; /* [3,"a"],[4,7] */
  size_t count;
  int64_t next; /* the last offset plus one, or `from` if there are no entries */
};

/* Returns the first entries with from <= offset < below. The result has at most `max` entries, and
 * all are from the same block. Its text is valid until the entries change. O(log n). */
struct entries_range entries_find(const struct entries *e, int64_t from, int64_t below, size_t max);

/* Shortens the range `all`, which entries_find has returned for `from`, to the entries that fit in
 * `max_bytes`. */
struct entries_range entries_fit(const struct entries *e, int64_t from, struct entries_range all,
                                 size_t max_bytes);

/* Returns the value of a range that has exactly one entry. */
struct slice entries_value(struct entries_range one);

#endif

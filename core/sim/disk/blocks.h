/* blocks.h - a set of block numbers, kept as sorted ranges. A range includes `first`, but not `end`. */
#ifndef HEARSAY_SIM_DISK_BLOCKS_H
#define HEARSAY_SIM_DISK_BLOCKS_H

#include "base/bytes.h"

/* A zeroed struct is a valid empty set. */
struct blocks {
  struct bytes ranges;
};

void blocks_free(struct blocks *b);

/* Adds a range to the set if `is_member` is true, and otherwise removes the range. Returns 0, or -1
 * on out of memory, which leaves the set unchanged. */
[[nodiscard]] int blocks_set(struct blocks *b, int64_t first, int64_t end, bool is_member);

/* Returns how many blocks of a range are in the set. */
int64_t blocks_count(const struct blocks *b, int64_t first, int64_t end);

/* Looks at the blocks from `first` on that are not in the set. Skips `skipped` of those blocks, and
 * returns the next. */
int64_t blocks_find_missing(const struct blocks *b, int64_t first, int64_t skipped);

/* Returns the highest block of the set that is below `end`, or -1 if there is none. */
int64_t blocks_last_below(const struct blocks *b, int64_t end);

#endif

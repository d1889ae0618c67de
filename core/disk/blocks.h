/* blocks.h - a set of block numbers, kept as sorted ranges. A range includes `first`, but not `end`. */
#ifndef HEARSAY_DISK_BLOCKS_H
#define HEARSAY_DISK_BLOCKS_H

#include "base/bytes.h"

/* All zeroes is a valid empty set. */
struct blocks {
  struct bytes ranges;
};

void blocks_free(struct blocks *b);

/* Adds or removes a range. Returns 0, or -1 on out of memory, and then the set is unchanged. */
int blocks_set(struct blocks *b, int64_t first, int64_t end, int is_member);

/* How many blocks of a range are in the set. */
int64_t blocks_count(const struct blocks *b, int64_t first, int64_t end);

/* Skips `skipped` blocks that are missing from `first` on, and returns the next missing one. */
int64_t blocks_find_missing(const struct blocks *b, int64_t first, int64_t skipped);

/* The greatest member below `end`, or -1. */
int64_t blocks_last_below(const struct blocks *b, int64_t end);

#endif

/* places.h - the in-memory index of one log on disk. It records the place of each entry in the
 * file, sorted by offset, at 24 bytes an entry. The places are stored in blocks, so an insert in
 * the middle moves only one block's places. */
#ifndef HEARSAY_STORE_PLACES_H
#define HEARSAY_STORE_PLACES_H

#include <stddef.h>
#include <stdint.h>

/* A place has two file positions of 48 bits, called sides 0 and 1. One side refers to the current
 * file. A compaction fills in the other side for the new file, so it can switch all places at once,
 * or give up without undoing anything. */
struct place {
  int64_t offset;
  uint32_t value_bytes;
  uint32_t low[2];
  uint16_t high[2];
};

static inline uint64_t place_position(const struct place *p, int side)
{
  return (uint64_t)p->high[side] << 32 | p->low[side];
}

static inline void place_set_position(struct place *p, int side, uint64_t position)
{
  p->low[side] = (uint32_t)position;
  p->high[side] = (uint16_t)(position >> 32);
}

/* A zero-initialised struct is empty. Pointers to places are valid until the next change. */
struct places {
  size_t count;
  size_t size_bytes; /* the memory in use */
  int64_t last;      /* the highest offset, if there are any places */

  /* private */
  struct places_block **blocks; /* no block is empty */
  size_t block_count, block_capacity;
};

void places_free(struct places *p);

/* Adds a place for an offset that has none. Returns NULL on out of memory. */
struct place *places_add(struct places *p, int64_t offset);

/* Removes the places below an offset. Returns the sum of their value_bytes. */
uint64_t places_trim(struct places *p, int64_t start);

/* Returns the first place with this offset or a higher one, or NULL. The result points to an array
 * of `count` places; more may follow in other blocks. O(log n). */
struct place *places_from(const struct places *p, int64_t offset, size_t *count);

/* Returns the place of the entry with this offset, or NULL if there is none. */
struct place *places_get(const struct places *p, int64_t offset);

#endif

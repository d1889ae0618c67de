/* seen_data.h - the internals of a seen-set, which only seen.c and seen_compare.c use. */
#ifndef HEARSAY_STORE_SEEN_DATA_H
#define HEARSAY_STORE_SEEN_DATA_H

#include "base/bytes.h"

#include <stdint.h>

enum { BUCKET_BITS = 8 };

#define KIND_INTEGER ((uint64_t)1 << 32)
#define NUMBER_MASK UINT32_MAX

struct entry {
  uint64_t hash;
  size_t start; /* the offset of its text in `text` */
};

struct seen {
  uint64_t *slots; /* an array of 2^bits slots */
  unsigned bits;
  size_t count;
  struct entry *entries; /* an array with room for limit(bits) entries */
  struct bytes text;
  /* The sum of each of the SEEN_BUCKETS buckets. It is NULL in a small set, which computes the sums
   * on demand. */
  uint64_t *sums;
  struct seen_summary *summaries; /* by bucket; NULL until a large set is summarized */
  size_t summarized;              /* how many values `summaries` includes */
  struct bytes fingerprints;      /* a uint64_t for each of the first values; see fingerprint_of */
};

static inline size_t seen_home(uint64_t slot_or_hash, unsigned bits)
{
  return (size_t)(slot_or_hash >> (64 - bits));
}

/* Adds a hash to its bucket's sum. The top bit can be shifted out, since the bucket implies it.
 * Every term is odd, so even a hash of 0 changes the sum. */
static inline void seen_add_to_sum(uint64_t *sums, uint64_t hash)
{
  sums[hash >> (64 - BUCKET_BITS)] += hash << 1 | 1;
}

static inline void seen_take_from_sum(uint64_t *sums, uint64_t hash)
{
  sums[hash >> (64 - BUCKET_BITS)] -= hash << 1 | 1;
}

static inline void seen_add_up(const struct seen *s, uint64_t *sums)
{
  for (size_t i = 0; i < s->count; i++)
    seen_add_to_sum(sums, s->entries[i].hash);
}

#endif

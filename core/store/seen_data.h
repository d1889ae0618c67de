/* seen_data.h - the inside of a set, for seen.c and seen_compare.c alone.
 *
 * The text of all values lies in one buffer, a comma after each, so that reading the whole set is
 * one copy. The entries say where each text starts, and keep its hash. The table finds an entry by
 * its hash, with linear probing:
 *
 *   slot:  63                            33  32     31                      0
 *          | upper 31 bits of the hash      |kind |  number of the entry + 1 |
 *
 * Zero is an empty slot. kind is 1 for integers. The top bits of a hash give its home slot, so
 * doubling the table is one sequential pass. Integers with equal hashes are equal, so only texts
 * need comparing. */
#ifndef HEARSAY_STORE_SEEN_DATA_H
#define HEARSAY_STORE_SEEN_DATA_H

#include "base/bytes.h"

#include <stdint.h>

enum { BUCKET_BITS = 8 };

#define KIND_INTEGER ((uint64_t)1 << 32)
#define NUMBER_MASK UINT32_MAX

struct entry {
  uint64_t hash;
  size_t start; /* of its text */
};

struct seen {
  uint64_t *slots; /* 2^bits of them */
  unsigned bits;
  size_t count;
  struct entry *entries; /* room for limit(bits) */
  struct bytes text;
  uint64_t *sums; /* SEEN_BUCKETS of them; NULL in a small set, which adds them up on demand */
  struct seen_summary *summaries; /* of the buckets; NULL until a large set is summarized */
  size_t summarized;              /* the version of `summaries` */
  struct bytes fingerprints;      /* a uint64_t for each of the first values; see fingerprint_of */
};

static inline size_t seen_home(uint64_t slot_or_hash, unsigned bits)
{
  return (size_t)(slot_or_hash >> (64 - bits));
}

/* The bucket already encodes the top bit. Every term is odd, so a hash of 0 counts too. */
static inline void seen_add_to_sum(uint64_t *sums, uint64_t hash)
{
  sums[hash >> (64 - BUCKET_BITS)] += hash << 1 | 1;
}

static inline void seen_add_up(const struct seen *s, uint64_t *sums)
{
  for (size_t i = 0; i < s->count; i++)
    seen_add_to_sum(sums, s->entries[i].hash);
}

#endif

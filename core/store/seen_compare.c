/* The digests and ranges of seen.h, by which two nodes compare their sets. */
#include "store/seen.h"

#include "base/hash.h"
#include "store/seen_data.h"

#include <stdlib.h>
#include <string.h>

/* -- Digests */

void seen_digest(const struct seen *s, size_t bucket_count, uint64_t *out)
{
  size_t width = SEEN_BUCKETS / bucket_count;
  uint64_t own[SEEN_BUCKETS];
  const uint64_t *sums = s->sums != nullptr ? s->sums : memset(own, 0, sizeof own);
  if (s->sums == nullptr)
    seen_add_up(s, own);
  for (size_t bucket = 0; bucket < bucket_count; bucket++) {
    out[bucket] = 0;
    for (size_t i = 0; i < width; i++)
      out[bucket] += sums[bucket * width + i];
  }
}

int seen_difference(const struct seen *s, size_t bucket_count, const uint64_t *theirs,
                    struct bytes *out, size_t *count)
{
  uint64_t ours[SEEN_BUCKETS];
  seen_digest(s, bucket_count, ours);
  *count = 0;
  if (memcmp(ours, theirs, bucket_count * sizeof *ours) == 0)
    return 0;
  size_t before = out->length;
  size_t width = SEEN_BUCKETS / bucket_count;
  for (size_t i = 0; i < s->count; i++) {
    size_t bucket = (size_t)(s->entries[i].hash >> (64 - BUCKET_BITS)) / width;
    if (ours[bucket] == theirs[bucket])
      continue;
    if ((*count > 0 && bytes_append_byte(out, ',') != 0) ||
        bytes_append_slice(out, seen_value(s, i)) != 0) {
      out->length = before;
      return -1;
    }
    ++*count;
  }
  return 0;
}

/* -- Ranges */

enum { RANGE_BITS = 48 };

#define CHECK_MASK (((uint64_t)1 << 48) - 1)

static_assert((uint64_t)2 << RANGE_BITS == SEEN_RANGES, "a range is a 1 and a hash's upper bits");

struct bounds {
  uint64_t low, high; /* the first and the last hash */
};

static struct bounds bounds_of(uint64_t range)
{
  struct bounds b = {0, UINT64_MAX};
  for (; range > 1; range >>= 1) {
    b.low = b.low >> 1 | range << 63;
    b.high = b.high >> 1 | range << 63;
  }
  return b;
}

/* Returns a value's fingerprint, which is its text hashed again with the first hash as the seed. A
 * single hash_bytes is invertible, so anybody could construct two texts with the same hash. That
 * trick does not work for both passes at once. */
static uint64_t fingerprint_of(const struct seen *s, size_t index)
{
  uint64_t known;
  if (index < s->fingerprints.length / sizeof known) {
    memcpy(&known, s->fingerprints.data + index * sizeof known, sizeof known);
    return known;
  }
  const struct slice text = seen_value(s, index);
  return hash_bytes(text.data, text.length, s->entries[index].hash);
}

/* Caches the fingerprints of new values. If memory runs out, they are computed on demand
 * instead. */
static void keep_fingerprints(struct seen *s)
{
  for (size_t i = s->fingerprints.length / sizeof(uint64_t); i < s->count; i++) {
    const uint64_t fingerprint = fingerprint_of(s, i);
    if (bytes_append(&s->fingerprints, &fingerprint, sizeof fingerprint) != 0)
      return;
  }
}

/* With linear probing, a range's values lie between the home slot of its first hash and the first
 * empty slot after the home slot of its last hash. */
void seen_visit(const struct seen *s, uint64_t range,
                void (*visit)(void *context, size_t index, uint64_t fingerprint), void *context)
{
  const struct bounds b = bounds_of(range);
  const size_t mask = ((size_t)1 << s->bits) - 1;
  const size_t first = seen_home(b.low, s->bits), last = seen_home(b.high, s->bits);
  for (size_t i = first; i - first <= mask && (i < last || s->slots[i & mask] != 0); i++) {
    if (s->slots[i & mask] == 0)
      continue;
    const size_t index = (size_t)(s->slots[i & mask] & NUMBER_MASK) - 1;
    const uint64_t hash = s->entries[index].hash;
    if (hash >= b.low && hash <= b.high)
      visit(context, index, fingerprint_of(s, index));
  }
}

static void join(struct seen_summary *summary, struct seen_summary other)
{
  summary->count += other.count;
  summary->sum += other.sum;
  summary->check = (summary->check + other.check) & CHECK_MASK;
}

void seen_summary_add(struct seen_summary *summary, uint64_t fingerprint)
{
  join(summary, (struct seen_summary){1, fingerprint, hash_u64(~fingerprint)});
}

static void add_visited(void *summary, size_t index, uint64_t fingerprint)
{
  (void)index;
  seen_summary_add(summary, fingerprint);
}

struct seen_summary seen_summarize(struct seen *s, uint64_t range)
{
  struct seen_summary summary = {};
  keep_fingerprints(s);
  if (s->summaries == nullptr && s->count > SEEN_BUCKETS)
    s->summaries = calloc(SEEN_BUCKETS, sizeof *s->summaries);
  if (s->summaries == nullptr || range / 2 >= SEEN_BUCKETS) {
    seen_visit(s, range, add_visited, &summary);
    return summary;
  }
  for (; s->summarized < s->count; s->summarized++) {
    const uint64_t hash = s->entries[s->summarized].hash;
    seen_summary_add(&s->summaries[seen_home(hash, BUCKET_BITS)], fingerprint_of(s, s->summarized));
  }
  const struct bounds b = bounds_of(range);
  for (size_t bucket = seen_home(b.low, BUCKET_BITS); bucket <= seen_home(b.high, BUCKET_BITS);
       bucket++)
    join(&summary, s->summaries[bucket]);
  return summary;
}

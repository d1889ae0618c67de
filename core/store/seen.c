/* The text of all values lies in one buffer, a comma after each, so that reading the whole set is
 * one copy. The entries say where each text starts, and keep its hash. The table finds an entry by
 * its hash, with linear probing:
 *
 *   slot:  63                            33  32     31                      0
 *          | upper 31 bits of the hash      |kind |  number of the entry + 1 |
 *
 * Zero is an empty slot. kind is 1 for integers. The top bits of a hash give its home slot, so
 * doubling the table is one sequential pass. Integers with equal hashes are equal, so only texts
 * need comparing. */
#include "store/seen.h"

#include "base/hash.h"
#include "wire/number.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_BITS = 4, LAST_BITS = 31, BUCKET_BITS = 8, SUMS_FROM_BITS = 8 };

_Static_assert(1 << BUCKET_BITS == SEEN_BUCKETS, "a bucket is the upper bits of a hash");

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

/* A value that is looked up or added. */
struct value {
  uint64_t hash;
  uint64_t kind;     /* KIND_INTEGER or 0 */
  struct slice text; /* an integer needs its text only when it is added */
};

static size_t limit(unsigned bits)
{
  return ((size_t)1 << bits) / 4 * 3;
}

static size_t slots_bytes(unsigned bits)
{
  return ((size_t)1 << bits) * sizeof(uint64_t);
}

static size_t entries_bytes(unsigned bits)
{
  return limit(bits) * sizeof(struct entry);
}

static size_t home(uint64_t slot_or_hash, unsigned bits)
{
  return (size_t)(slot_or_hash >> (64 - bits));
}

/* The bucket already encodes the top bit. Every term is odd, so a hash of 0 counts too. */
static void add_to_sum(uint64_t *sums, uint64_t hash)
{
  sums[hash >> (64 - BUCKET_BITS)] += hash << 1 | 1;
}

static void add_up(const struct seen *s, uint64_t *sums)
{
  for (size_t i = 0; i < s->count; i++)
    add_to_sum(sums, s->entries[i].hash);
}

/* Doubles the table, or makes the first one. */
static int resize(struct seen *s, unsigned bits)
{
  if (bits > LAST_BITS)
    return -1;
  if (bits >= SUMS_FROM_BITS && s->sums == NULL) {
    if ((s->sums = calloc(SEEN_BUCKETS, sizeof *s->sums)) == NULL)
      return -1;
    add_up(s, s->sums);
  }
  uint64_t *slots = calloc(1, slots_bytes(bits));
  if (slots == NULL)
    return -1;
  struct entry *entries = realloc(s->entries, entries_bytes(bits));
  if (entries == NULL) {
    free(slots);
    return -1;
  }
  s->entries = entries;
  size_t mask = ((size_t)1 << bits) - 1;
  for (size_t old = 0; s->slots != NULL && old <= mask / 2; old++) {
    if (s->slots[old] == 0)
      continue;
    size_t i = home(s->slots[old], bits);
    while (slots[i] != 0)
      i = (i + 1) & mask;
    slots[i] = s->slots[old];
  }
  free(s->slots);
  s->slots = slots;
  s->bits = bits;
  return 0;
}

struct seen *seen_new(void)
{
  struct seen *s = calloc(1, sizeof *s);
  if (s != NULL && resize(s, FIRST_BITS) == 0)
    return s;
  seen_free(s);
  return NULL;
}

void seen_free(struct seen *s)
{
  if (s == NULL)
    return;
  free(s->slots);
  free(s->entries);
  free(s->sums);
  free(s->summaries);
  bytes_free(&s->fingerprints);
  bytes_free(&s->text);
  free(s);
}

size_t seen_bytes(const struct seen *s)
{
  return sizeof *s + slots_bytes(s->bits) + entries_bytes(s->bits) + s->text.capacity +
         s->fingerprints.capacity + (s->sums != NULL ? SEEN_BUCKETS * sizeof *s->sums : 0) +
         (s->summaries != NULL ? SEEN_BUCKETS * sizeof *s->summaries : 0);
}

/* -- Values */

static struct value value_of_int(int64_t integer)
{
  return (struct value){.hash = hash_u64((uint64_t)integer), .kind = KIND_INTEGER};
}

static struct value value_of_text(struct slice text)
{
  int64_t integer;
  if (number_is_int(text, &integer))
    return (struct value){hash_u64((uint64_t)integer), KIND_INTEGER, text};
  return (struct value){hash_bytes(text.data, text.length, 0), 0, text};
}

/* -- The table */

/* The text of the entries in [from, to), where to <= count. */
static struct slice text_between(const struct seen *s, size_t from, size_t to)
{
  if (from >= to)
    return SLICE("");
  size_t start = s->entries[from].start;
  size_t end = to < s->count ? s->entries[to].start : s->text.length;
  return (struct slice){s->text.data + start, end - start - 1};
}

static uint64_t slot_of(const struct value *v, size_t number)
{
  return (v->hash & ~(KIND_INTEGER | NUMBER_MASK)) | v->kind | (number + 1);
}

/* Returns the value's slot, or the empty one where it would go. Inlining removes the text
 * comparison for integers. */
ALWAYS_INLINE size_t find(const struct seen *s, const struct value *v)
{
  size_t mask = ((size_t)1 << s->bits) - 1;
  uint64_t wanted = slot_of(v, 0) & ~(uint64_t)NUMBER_MASK;
  size_t i = home(v->hash, s->bits);
  for (; s->slots[i] != 0; i = (i + 1) & mask) {
    if ((s->slots[i] & ~(uint64_t)NUMBER_MASK) != wanted)
      continue;
    size_t number = (size_t)(s->slots[i] & NUMBER_MASK) - 1;
    if (s->entries[number].hash == v->hash &&
        (v->kind == KIND_INTEGER || slice_equal(text_between(s, number, number + 1), v->text)))
      break;
  }
  return i;
}

/* Adds a value whose search ended at the empty slot `i`. The value takes its home slot, and the one
 * that was there moves to `i`. Gossip repeats recent values, so most searches need one probe. */
static int insert(struct seen *s, size_t i, const struct value *v)
{
  if (bytes_reserve(&s->text, v->text.length + 1) != 0)
    return -1;
  if (s->count == limit(s->bits)) {
    if (resize(s, s->bits + 1) != 0)
      return -1;
    i = find(s, v);
  }
  const size_t first = home(v->hash, s->bits);
  s->slots[i] = s->slots[first];
  s->slots[first] = slot_of(v, s->count);
  s->entries[s->count++] = (struct entry){v->hash, s->text.length};
  (void)bytes_append_slice(&s->text, v->text);
  (void)bytes_append_byte(&s->text, ',');
  if (s->sums != NULL)
    add_to_sum(s->sums, v->hash);
  return 1;
}

int seen_add_int(struct seen *s, int64_t value)
{
  struct value v = value_of_int(value);
  size_t i = find(s, &v);
  if (s->slots[i] != 0)
    return 0;
  char digits[NUMBER_INT_MAX];
  v.text = (struct slice){digits, number_write_int(digits, value)};
  return insert(s, i, &v);
}

int seen_add_text(struct seen *s, struct slice text)
{
  struct value v = value_of_text(text);
  size_t i = find(s, &v);
  return s->slots[i] != 0 ? 0 : insert(s, i, &v);
}

int seen_has_int(const struct seen *s, int64_t value)
{
  struct value v = value_of_int(value);
  return s->slots[find(s, &v)] != 0;
}

int seen_has_text(const struct seen *s, struct slice text)
{
  struct value v = value_of_text(text);
  return s->slots[find(s, &v)] != 0;
}

size_t seen_count(const struct seen *s)
{
  return s->count;
}

struct slice seen_since(const struct seen *s, size_t version)
{
  return text_between(s, version, s->count);
}

struct slice seen_since_within(const struct seen *s, size_t version, size_t max_bytes,
                               size_t *count)
{
  *count = 0;
  if (version >= s->count)
    return SLICE("");
  size_t low = version + 1, high = s->count; /* the end lies in [low, high] */
  while (low < high) {
    const size_t middle = high - (high - low) / 2;
    if (text_between(s, version, middle).length <= max_bytes)
      low = middle;
    else
      high = middle - 1;
  }
  *count = low - version;
  return text_between(s, version, low);
}

struct slice seen_value(const struct seen *s, size_t index)
{
  return text_between(s, index, index + 1);
}

/* -- Digests */

void seen_digest(const struct seen *s, size_t bucket_count, uint64_t *out)
{
  size_t width = SEEN_BUCKETS / bucket_count;
  uint64_t own[SEEN_BUCKETS];
  const uint64_t *sums = s->sums != NULL ? s->sums : memset(own, 0, sizeof own);
  if (s->sums == NULL)
    add_up(s, own);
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
        bytes_append_slice(out, text_between(s, i, i + 1)) != 0) {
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

_Static_assert((uint64_t)2 << RANGE_BITS == SEEN_RANGES, "a range is a 1 and a hash's upper bits");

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

/* hash_bytes can be run backwards, so anybody can make two texts with one hash. A second pass that
 * starts from the first one's result cannot. */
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

/* Out of memory only costs time. */
static void keep_fingerprints(struct seen *s)
{
  for (size_t i = s->fingerprints.length / sizeof(uint64_t); i < s->count; i++) {
    const uint64_t fingerprint = fingerprint_of(s, i);
    if (bytes_append(&s->fingerprints, &fingerprint, sizeof fingerprint) != 0)
      return;
  }
}

/* The values lie from the home of the first hash to the first empty slot behind that of the last. */
void seen_visit(const struct seen *s, uint64_t range,
                void (*visit)(void *context, size_t index, uint64_t fingerprint), void *context)
{
  const struct bounds b = bounds_of(range);
  const size_t mask = ((size_t)1 << s->bits) - 1;
  const size_t first = home(b.low, s->bits), last = home(b.high, s->bits);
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
  struct seen_summary summary = {0};
  keep_fingerprints(s);
  if (s->summaries == NULL && s->count > SEEN_BUCKETS)
    s->summaries = calloc(SEEN_BUCKETS, sizeof *s->summaries);
  if (s->summaries == NULL || range / 2 >= SEEN_BUCKETS) {
    seen_visit(s, range, add_visited, &summary);
    return summary;
  }
  for (; s->summarized < s->count; s->summarized++) {
    const uint64_t hash = s->entries[s->summarized].hash;
    seen_summary_add(&s->summaries[home(hash, BUCKET_BITS)], fingerprint_of(s, s->summarized));
  }
  const struct bounds b = bounds_of(range);
  for (size_t bucket = home(b.low, BUCKET_BITS); bucket <= home(b.high, BUCKET_BITS); bucket++)
    join(&summary, s->summaries[bucket]);
  return summary;
}

#include "store/seen.h"

#include "base/hash.h"
#include "store/seen_data.h"
#include "wire/number.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_BITS = 4, LAST_BITS = 31, SUMS_FROM_BITS = 8 };

static_assert(1 << BUCKET_BITS == SEEN_BUCKETS, "a bucket is the upper bits of a hash");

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

/* Gives the table another size, or makes the first one. */
static int resize(struct seen *s, unsigned bits)
{
  if (bits > LAST_BITS)
    return -1;
  if (bits >= SUMS_FROM_BITS && s->sums == nullptr) {
    if ((s->sums = calloc(SEEN_BUCKETS, sizeof *s->sums)) == nullptr)
      return -1;
    seen_add_up(s, s->sums);
  }
  uint64_t *slots = calloc(1, slots_bytes(bits));
  if (slots == nullptr)
    return -1;
  struct entry *entries = realloc(s->entries, entries_bytes(bits));
  if (entries == nullptr) {
    free(slots);
    return -1;
  }
  s->entries = entries;
  size_t mask = ((size_t)1 << bits) - 1;
  for (size_t old = 0; s->slots != nullptr && old < (size_t)1 << s->bits; old++) {
    if (s->slots[old] == 0)
      continue;
    size_t i = seen_home(s->slots[old], bits);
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
  if (s != nullptr && resize(s, FIRST_BITS) == 0)
    return s;
  seen_free(s);
  return nullptr;
}

void seen_free(struct seen *s)
{
  if (s == nullptr)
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
         s->fingerprints.capacity + (s->sums != nullptr ? SEEN_BUCKETS * sizeof *s->sums : 0) +
         (s->summaries != nullptr ? SEEN_BUCKETS * sizeof *s->summaries : 0);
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
  size_t i = seen_home(v->hash, s->bits);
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
  const size_t first = seen_home(v->hash, s->bits);
  s->slots[i] = s->slots[first];
  s->slots[first] = slot_of(v, s->count);
  s->entries[s->count++] = (struct entry){v->hash, s->text.length};
  (void)bytes_append_slice(&s->text, v->text);
  (void)bytes_append_byte(&s->text, ',');
  if (s->sums != nullptr)
    seen_add_to_sum(s->sums, v->hash);
  return 1;
}

/* Removes the newest value. The later slots of its run move up, so that searches still find them. */
static void pop(struct seen *s)
{
  const struct entry last = s->entries[--s->count];
  const size_t mask = ((size_t)1 << s->bits) - 1;
  size_t hole = seen_home(last.hash, s->bits);
  while ((s->slots[hole] & NUMBER_MASK) != s->count + 1)
    hole = (hole + 1) & mask;
  for (size_t i = (hole + 1) & mask; s->slots[i] != 0; i = (i + 1) & mask)
    if (((i - seen_home(s->slots[i], s->bits)) & mask) >= ((i - hole) & mask)) {
      s->slots[hole] = s->slots[i];
      hole = i;
    }
  s->slots[hole] = 0;
  s->text.length = last.start;
  if (s->sums != nullptr)
    seen_take_from_sum(s->sums, last.hash);
}

void seen_truncate(struct seen *s, size_t count)
{
  while (s->count > count)
    pop(s);
  unsigned bits = s->bits; /* an endless loop may have made the set far too large */
  while (bits > FIRST_BITS && s->count < limit(bits) / 4)
    bits--;
  if (bits < s->bits)
    (void)resize(s, bits);
  if (s->text.capacity / 4 > s->text.length)
    bytes_shrink(&s->text, 2 * s->text.length);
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

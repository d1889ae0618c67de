#include "store/entries.h"

#include "wire/number.h"

#include <stdlib.h>

struct entry {
  int64_t offset;
  size_t begin; /* where its text begins; the text ends with a comma */
};

struct entries_block {
  struct bytes text;
  struct entry *entries;
  size_t count, capacity;
};

/* --- one block ---------------------------------------------------------------------- */

static size_t bytes_of(const struct entries_block *b)
{
  return b->text.capacity + b->capacity * sizeof *b->entries;
}

static void free_block(struct entries_block *b)
{
  bytes_free(&b->text);
  free(b->entries);
}

static int64_t last_of(const struct entries_block *b)
{
  return b->entries[b->count - 1].offset;
}

static size_t begin_of(const struct entries_block *b, size_t i)
{
  return i < b->count ? b->entries[i].begin : b->text.length;
}

/* Returns the index of the first entry with this offset or a higher one, or `count` if there is
 * none. */
static size_t seek(const struct entries_block *b, int64_t offset)
{
  size_t low = 0, high = b->count;
  if (high > 0 && last_of(b) < offset)
    return high; /* most entries come at the end */
  while (low < high) {
    size_t middle = low + (high - low) / 2;
    if (b->entries[middle].offset < offset)
      low = middle + 1;
    else
      high = middle;
  }
  return low;
}

static int set_capacity(struct entries_block *b, size_t capacity)
{
  struct entry *entries = realloc(b->entries, capacity * sizeof *entries);
  if (entries == nullptr)
    return -1;
  b->entries = entries;
  b->capacity = capacity;
  return 0;
}

/* Adds an entry whose offset is free. Returns 0, or -1 on out of memory. */
static int put(struct entries_block *b, int64_t offset, struct slice value)
{
  char head[NUMBER_INT_MAX + 2] = "[";
  size_t head_length = 1 + number_write_int(head + 1, offset);
  head[head_length++] = ',';
  const size_t i = seek(b, offset), begin = begin_of(b, i);
  const size_t length = head_length + value.length + 2;
  if (bytes_reserve(&b->text, length) != 0)
    return -1;
  if (b->count == b->capacity && set_capacity(b, b->count == 0 ? 8 : 2 * b->count) != 0)
    return -1;
  char *text = b->text.data + begin;
  memmove(text + length, text, b->text.length - begin); // NOLINT: there is room, so there are data
  memcpy(text, head, head_length);
  memcpy(text + head_length, value.data, value.length);
  memcpy(text + length - 2, "],", 2);
  b->text.length += length;
  for (size_t later = b->count++; later > i; later--) {
    b->entries[later] = b->entries[later - 1];
    b->entries[later].begin += length;
  }
  b->entries[i] = (struct entry){offset, begin};
  return 0;
}

/* Removes the first `count` entries. At least one entry must remain. */
static void drop_first(struct entries_block *b, size_t count)
{
  const size_t length = begin_of(b, count);
  bytes_consume(&b->text, length);
  b->count -= count;
  for (size_t i = 0; i < b->count; i++) {
    b->entries[i] = b->entries[i + count];
    b->entries[i].begin -= length;
  }
  if (b->text.capacity / 4 > b->text.length) /* other logs may need the memory */
    bytes_shrink(&b->text, 2 * b->text.length);
  if (b->capacity / 4 > b->count + 4)
    (void)set_capacity(b, 2 * b->count + 8);
}

/* --- the list of blocks ------------------------------------------------------------- */

/* Returns the index of the first block that contains this offset or a higher one, or `block_count`
 * if there is none. */
static size_t seek_block(const struct entries *e, int64_t offset)
{
  size_t low = 0, high = e->block_count;
  if (high > 0 && entries_last(e) < offset)
    return high;
  while (low < high) {
    size_t middle = low + (high - low) / 2;
    if (last_of(&e->blocks[middle]) < offset)
      low = middle + 1;
    else
      high = middle;
  }
  return low;
}

static int set_block_capacity(struct entries *e, size_t capacity)
{
  struct entries_block *blocks = realloc(e->blocks, capacity * sizeof *blocks);
  if (blocks == nullptr)
    return -1;
  e->size_bytes -= e->block_capacity * sizeof *blocks;
  e->size_bytes += capacity * sizeof *blocks;
  e->blocks = blocks;
  e->block_capacity = capacity;
  return 0;
}

/* Inserts a block at index `at`, and takes ownership of it. Returns 0, or -1 on out of memory. */
static int add_block(struct entries *e, size_t at, const struct entries_block *b)
{
  if (e->block_count == e->block_capacity && set_block_capacity(e, 2 * e->block_count + 1) != 0)
    return -1;
  memmove(e->blocks + at + 1, e->blocks + at, (e->block_count - at) * sizeof *b);
  e->blocks[at] = *b;
  e->block_count++;
  e->size_bytes += bytes_of(b);
  return 0;
}

/* Moves the upper half of a full block into a new block after it. Returns 0, or -1 on out of
 * memory. */
static int split(struct entries *e, size_t at)
{
  enum { HALF = ENTRIES_A_BLOCK / 2 };
  const struct entries_block full = e->blocks[at];
  const size_t begin = begin_of(&full, HALF);
  struct entries_block upper = {.count = HALF};
  if (bytes_append(&upper.text, full.text.data + begin, full.text.length - begin) != 0 ||
      set_capacity(&upper, HALF) != 0 || add_block(e, at + 1, &upper) != 0) {
    free_block(&upper);
    return -1;
  }
  for (size_t i = 0; i < HALF; i++) {
    upper.entries[i] = full.entries[HALF + i];
    upper.entries[i].begin -= begin;
  }
  e->blocks[at].count = HALF;
  e->blocks[at].text.length = begin;
  return 0;
}

static int put_into(struct entries *e, size_t at, int64_t offset, struct slice value)
{
  struct entries_block *b = &e->blocks[at];
  const size_t before = bytes_of(b), length = b->text.length;
  const int result = put(b, offset, value);
  e->text_bytes += b->text.length - length;
  e->size_bytes += bytes_of(b) - before;
  return result;
}

static int put_last(struct entries *e, int64_t offset, struct slice value)
{
  struct entries_block b = {};
  if (e->block_count > 0 && e->blocks[e->block_count - 1].count < ENTRIES_A_BLOCK)
    return put_into(e, e->block_count - 1, offset, value);
  if (put(&b, offset, value) == 0 && add_block(e, e->block_count, &b) == 0) {
    e->text_bytes += b.text.length;
    return 0;
  }
  free_block(&b);
  return -1;
}

static int put_between(struct entries *e, int64_t offset, struct slice value)
{
  const size_t at = seek_block(e, offset);
  if (e->blocks[at].count == ENTRIES_A_BLOCK && split(e, at) != 0)
    return -1;
  return put_into(e, last_of(&e->blocks[at]) < offset ? at + 1 : at, offset, value);
}

void entries_free(struct entries *e)
{
  for (size_t i = 0; i < e->block_count; i++)
    free_block(&e->blocks[i]);
  free(e->blocks);
  *e = (struct entries){};
}

int64_t entries_last(const struct entries *e)
{
  return last_of(&e->blocks[e->block_count - 1]);
}

int entries_insert(struct entries *e, int64_t offset, struct slice value, struct slice *old)
{
  const struct entries_range same = entries_find(e, offset, offset + 1, 1);
  if (same.count > 0) {
    *old = entries_value(same);
    return 0;
  }
  const bool is_last = e->block_count == 0 || entries_last(e) < offset;
  if ((is_last ? put_last(e, offset, value) : put_between(e, offset, value)) != 0)
    return -1;
  e->count++;
  return 1;
}

void entries_remove(struct entries *e, int64_t offset)
{
  const size_t at = seek_block(e, offset);
  struct entries_block *b = &e->blocks[at];
  const size_t i = seek(b, offset), begin = begin_of(b, i), length = begin_of(b, i + 1) - begin;
  b->text.length -= length;
  memmove(b->text.data + begin, b->text.data + begin + length, b->text.length - begin);
  b->count--;
  for (size_t later = i; later < b->count; later++) {
    b->entries[later] = b->entries[later + 1];
    b->entries[later].begin -= length;
  }
  e->text_bytes -= length;
  if (--e->count == 0) {
    entries_free(e);
  } else if (b->count == 0) {
    e->size_bytes -= bytes_of(b);
    free_block(b);
    memmove(b, b + 1, (--e->block_count - at) * sizeof *b);
  }
}

void entries_trim(struct entries *e, int64_t start)
{
  const size_t whole = seek_block(e, start);
  if (whole == e->block_count) {
    entries_free(e);
    return;
  }
  for (size_t i = 0; i < whole; i++) {
    e->count -= e->blocks[i].count;
    e->text_bytes -= e->blocks[i].text.length;
    e->size_bytes -= bytes_of(&e->blocks[i]);
    free_block(&e->blocks[i]);
  }
  struct entries_block *first = &e->blocks[whole];
  const size_t count = seek(first, start), before = bytes_of(first);
  e->text_bytes -= begin_of(first, count);
  drop_first(first, count);
  e->count -= count;
  e->size_bytes -= before - bytes_of(first);
  e->block_count -= whole;
  memmove(e->blocks, first, e->block_count * sizeof *first);
  if (e->block_capacity / 4 > e->block_count)
    (void)set_block_capacity(e, 2 * e->block_count + 1);
}

struct entries_range entries_find(const struct entries *e, int64_t from, int64_t below, size_t max)
{
  struct entries_range r = {.next = from};
  const size_t at = seek_block(e, from);
  if (at == e->block_count || from >= below)
    return r;
  const struct entries_block *b = &e->blocks[at];
  size_t begin = seek(b, from), end = seek(b, below);
  if (end - begin > max)
    end = begin + max;
  if (begin == end)
    return r;
  r.count = end - begin;
  r.next = b->entries[end - 1].offset + 1;
  r.text.data = b->text.data + begin_of(b, begin);
  r.text.length = begin_of(b, end) - begin_of(b, begin) - 1; /* without the last comma */
  return r;
}

struct entries_range entries_fit(const struct entries *e, int64_t from, struct entries_range all,
                                 size_t max_bytes)
{
  if (all.text.length <= max_bytes)
    return all;
  const struct entries_block *b = &e->blocks[seek_block(e, from)];
  size_t begin = seek(b, from), count = 0;
  while (begin_of(b, begin + count + 1) - begin_of(b, begin) - 1 <= max_bytes)
    count++;
  return entries_find(e, from, all.next, count);
}

struct slice entries_value(struct entries_range one)
{
  char digits[NUMBER_INT_MAX];
  const size_t head = number_write_int(digits, one.next - 1) + 2; /* "[12," */
  return (struct slice){one.text.data + head, one.text.length - head - 1};
}

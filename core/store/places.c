#include "store/places.h"

#include <stdlib.h>
#include <string.h>

enum { FULL = 512, HALF = FULL / 2, SLOT_BYTES = sizeof(struct places_block *) };

struct places_block {
  size_t count, capacity;
  struct place all[];
};

/* The index of a block, and the index of a place within that block. */
struct spot {
  size_t block, place;
};

static size_t bytes_for(size_t capacity)
{
  return sizeof(struct places_block) + capacity * sizeof(struct place);
}

/* Finds the first place whose offset is at least `offset`. Such a place must exist. */
static struct spot seek(const struct places *p, int64_t offset)
{
  struct spot s = {0, 0};
  for (size_t high = p->block_count - 1; s.block < high;) {
    const size_t middle = (s.block + high) / 2;
    if (p->blocks[middle]->all[p->blocks[middle]->count - 1].offset < offset)
      s.block = middle + 1;
    else
      high = middle;
  }
  const struct places_block *b = p->blocks[s.block];
  for (size_t high = b->count - 1; s.place < high;) {
    const size_t middle = (s.place + high) / 2;
    if (b->all[middle].offset < offset)
      s.place = middle + 1;
    else
      high = middle;
  }
  return s;
}

static bool is_past_end(const struct places *p, int64_t offset)
{
  return p->count == 0 || p->last < offset;
}

/* Inserts an empty block as number `at`. Returns NULL on out of memory. */
static struct places_block *add_block(struct places *p, size_t at, size_t capacity)
{
  if (p->block_count == p->block_capacity) {
    const size_t more = p->block_capacity + 1;
    struct places_block **blocks = realloc(p->blocks, (p->block_capacity + more) * SLOT_BYTES);
    if (blocks == nullptr)
      return nullptr;
    p->blocks = blocks;
    p->block_capacity += more;
    p->size_bytes += more * SLOT_BYTES;
  }
  struct places_block *b = malloc(bytes_for(capacity));
  if (b == nullptr)
    return nullptr;
  b->count = 0;
  b->capacity = capacity;
  memmove(p->blocks + at + 1, p->blocks + at, (p->block_count++ - at) * SLOT_BYTES);
  p->size_bytes += bytes_for(capacity);
  p->blocks[at] = b;
  return b;
}

static int resize(struct places *p, size_t at, size_t capacity)
{
  struct places_block *b = realloc(p->blocks[at], bytes_for(capacity));
  if (b == nullptr)
    return -1;
  p->size_bytes += bytes_for(capacity) - bytes_for(b->capacity);
  b->capacity = capacity;
  p->blocks[at] = b;
  return 0;
}

/* Makes room for a new place at `s`. If that splits the block, `s` is updated and may point into
 * the new block. Returns 0, or -1 on out of memory. */
static int make_room(struct places *p, struct spot *s)
{
  struct places_block *b = p->blocks[s->block];
  if (b->count < FULL)
    return b->count < b->capacity ? 0 : resize(p, s->block, 2 * b->capacity);
  struct places_block *upper = add_block(p, s->block + 1, FULL);
  if (upper == nullptr)
    return -1;
  b->count = s->place == FULL ? FULL : HALF; /* appends leave full blocks */
  upper->count = FULL - b->count;
  memcpy(upper->all, b->all + b->count, upper->count * sizeof *b->all);
  if (s->place >= b->count)
    *s = (struct spot){s->block + 1, s->place - b->count};
  return 0;
}

struct place *places_add(struct places *p, int64_t offset)
{
  if (p->count == 0 && add_block(p, 0, 2) == nullptr) {
    places_free(p);
    return nullptr;
  }
  const bool is_last = is_past_end(p, offset);
  struct spot s = {p->block_count - 1, p->blocks[p->block_count - 1]->count};
  if (!is_last)
    s = seek(p, offset);
  if (make_room(p, &s) != 0)
    return nullptr;
  struct places_block *b = p->blocks[s.block];
  struct place *place = b->all + s.place;
  memmove(place + 1, place, (b->count++ - s.place) * sizeof *place);
  *place = (struct place){.offset = offset};
  p->count++;
  if (is_last)
    p->last = offset;
  return place;
}

static void free_first_blocks(struct places *p, size_t count)
{
  for (size_t i = 0; i < count; i++) {
    p->count -= p->blocks[i]->count;
    p->size_bytes -= bytes_for(p->blocks[i]->capacity);
    free(p->blocks[i]);
  }
  p->block_count -= count;
  if (count > 0)
    memmove(p->blocks, p->blocks + count, p->block_count * SLOT_BYTES);
}

void places_free(struct places *p)
{
  free_first_blocks(p, p->block_count);
  free(p->blocks);
  *p = (struct places){};
}

static uint64_t value_bytes_below(const struct places *p, int64_t offset)
{
  uint64_t sum = 0;
  for (size_t b = 0; b < p->block_count; b++)
    for (size_t i = 0; i < p->blocks[b]->count; i++) {
      if (p->blocks[b]->all[i].offset >= offset)
        return sum;
      sum += p->blocks[b]->all[i].value_bytes;
    }
  return sum;
}

uint64_t places_trim(struct places *p, int64_t start)
{
  const uint64_t value_bytes = value_bytes_below(p, start);
  if (is_past_end(p, start)) {
    places_free(p);
    return value_bytes;
  }
  const struct spot s = seek(p, start);
  struct places_block *b = p->blocks[s.block];
  b->count -= s.place;
  p->count -= s.place;
  memmove(b->all, b->all + s.place, b->count * sizeof *b->all);
  size_t capacity = b->capacity;
  while (capacity / 4 > b->count)
    capacity /= 2;
  if (capacity < b->capacity)
    (void)resize(p, s.block, capacity);
  free_first_blocks(p, s.block);
  return value_bytes;
}

struct place *places_from(const struct places *p, int64_t offset, size_t *count)
{
  *count = 0;
  if (is_past_end(p, offset))
    return nullptr;
  const struct spot s = seek(p, offset);
  *count = p->blocks[s.block]->count - s.place;
  return p->blocks[s.block]->all + s.place;
}

struct place *places_get(const struct places *p, int64_t offset)
{
  size_t count;
  struct place *found = places_from(p, offset, &count);
  return found != nullptr && found->offset == offset ? found : nullptr;
}

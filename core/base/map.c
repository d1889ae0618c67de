#include "base/map.h"

#include "base/hash.h"

#include <stdlib.h>

struct map_slot {
  uint64_t key;
  void *value; /* NULL: empty */
};

void map_free(struct map *m)
{
  free(m->slots);
  *m = (struct map){};
}

/* The slot that holds the key, or the empty one where it would go. */
static struct map_slot *find(const struct map *m, uint64_t key)
{
  size_t mask = m->capacity - 1;
  size_t i = (size_t)hash_u64(key) & mask;
  while (m->slots[i].value != nullptr && m->slots[i].key != key)
    i = (i + 1) & mask;
  return &m->slots[i];
}

static int grow(struct map *m)
{
  struct map larger = *m;
  larger.capacity = m->capacity == 0 ? 16 : m->capacity * 2;
  larger.slots = calloc(larger.capacity, sizeof *larger.slots);
  if (larger.slots == nullptr)
    return -1;
  for (size_t i = 0; i < m->capacity; i++)
    if (m->slots[i].value != nullptr)
      *find(&larger, m->slots[i].key) = m->slots[i];
  free(m->slots);
  *m = larger;
  return 0;
}

int map_set(struct map *m, uint64_t key, void *value)
{
  if (m->count * 4 >= m->capacity * 3 && grow(m) != 0)
    return -1;
  struct map_slot *slot = find(m, key);
  if (slot->value == nullptr)
    m->count++;
  *slot = (struct map_slot){key, value};
  return 0;
}

void *map_get(const struct map *m, uint64_t key)
{
  return m->capacity == 0 ? nullptr : find(m, key)->value;
}

void *map_remove(struct map *m, uint64_t key)
{
  void *removed = map_get(m, key);
  if (removed == nullptr)
    return nullptr;
  m->count--;
  size_t mask = m->capacity - 1;
  size_t hole = (size_t)(find(m, key) - m->slots);
  for (size_t i = (hole + 1) & mask; m->slots[i].value != nullptr; i = (i + 1) & mask) {
    size_t home = (size_t)hash_u64(m->slots[i].key) & mask;
    /* An entry may move into the hole unless its home slot comes after the hole. */
    if (((i - home) & mask) >= ((i - hole) & mask)) {
      m->slots[hole] = m->slots[i];
      hole = i;
    }
  }
  m->slots[hole].value = nullptr;
  return removed;
}

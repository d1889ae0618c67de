#include "base/tally.h"

#include "base/hash.h"

#include <stdlib.h>

void tally_add(struct tally *t, struct slice name, int number, uint64_t count)
{
  uint64_t key = hash_bytes(name.data, name.length, (uint64_t)number);
  struct tally_row *row;
  for (; (row = map_get(&t->rows, key)) != nullptr; key++)
    if (row->number == number && slice_equal(name, (struct slice){row->name, row->length})) {
      row->count += count;
      return;
    }
  row = calloc(1, sizeof *row + name.length + 1);
  if (row == nullptr || map_set(&t->rows, key, row) != 0) {
    free(row);
    t->is_incomplete = true;
    return;
  }
  row->count = count;
  row->number = number;
  row->length = name.length;
  memcpy(row->name, name.data, name.length);
  if (t->last == nullptr)
    t->first = row;
  else
    t->last->next = row;
  t->last = row;
}

void tally_free(struct tally *t)
{
  while (t->first != nullptr) {
    struct tally_row *row = t->first;
    t->first = row->next;
    free(row);
  }
  map_free(&t->rows);
  *t = (struct tally){};
}

#include "sim/observers/copies.h"

#include "base/hash.h"

void copies_free(struct copies *c)
{
  map_free(&c->highest);
}

/* Parses the number at the start of `value`, and removes the number and the following space from
 * the slice. */
static uintptr_t take_number(struct slice *value)
{
  uintptr_t number = 0;
  size_t at = 0;
  for (; at < value->length && value->data[at] >= '0' && value->data[at] <= '9'; at++)
    number = number * 10 + (uintptr_t)(value->data[at] - '0');
  at += at < value->length;
  *value = (struct slice){value->data + at, value->length - at};
  return number;
}

static uint64_t key_of(struct slice node, struct slice subject)
{
  return hash_bytes(subject.data, subject.length, hash_bytes(node.data, node.length, 0));
}

int copies_store(struct copies *c, const struct statement *s, const char *node)
{
  struct slice value = s->value;
  const uintptr_t number = take_number(&value);
  const uint64_t key = key_of(slice_of(node), s->subject);
  if ((uintptr_t)map_get(&c->highest, key) > number)
    return 0;
  if (map_set(&c->highest, key_of(slice_of(node), SLICE("")), c) != 0)
    return -1;
  return map_set(&c->highest, key, (void *)(number + 1));
}

int copies_confirm(const struct copies *c, const struct statement *s)
{
  struct slice node = s->value;
  const uintptr_t number = take_number(&node);
  return map_get(&c->highest, key_of(node, SLICE(""))) == nullptr ||
         (uintptr_t)map_get(&c->highest, key_of(node, s->subject)) > number;
}

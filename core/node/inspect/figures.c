#include "node/inspect/figures.h"

#include <stdlib.h>

/* Unlinks the figure with this name from the list, and returns it. Returns NULL if there is
 * none. */
static struct figure *take(struct figures *f, struct slice name)
{
  for (struct figure **link = &f->first; *link != nullptr; link = &(*link)->next) {
    struct figure *found = *link;
    if (slice_equal(name, (struct slice){found->name, found->length})) {
      *link = found->next;
      return found;
    }
  }
  return nullptr;
}

struct figure *figures_search(struct figures *f, struct slice name)
{
  if (name.length > FIGURE_NAME_BYTES)
    name.length = FIGURE_NAME_BYTES;
  struct figure *found = take(f, name);
  if (found == nullptr && f->count >= FIGURES_MAX) {
    name = SLICE("(others)");
    found = take(f, name);
  }
  if (found == nullptr) {
    found = calloc(1, sizeof *found + name.length + 1);
    if (found == nullptr)
      return nullptr;
    memcpy(found->name, name.data, name.length);
    found->length = name.length;
    f->count++;
  }
  found->next = f->first;
  f->first = found;
  return found;
}

void figures_measure(struct figures *f, struct slice name, double value)
{
  struct figure *measure = figures_find(f, name);
  if (measure == nullptr)
    return;
  if (measure->count == 0 || value > measure->max)
    measure->max = value;
  measure->last = value;
  measure->count++;
}

void figures_free(struct figures *f)
{
  while (f->first != nullptr) {
    struct figure *first = f->first;
    f->first = first->next;
    free(first);
  }
  f->count = 0;
}

void collection_add(struct collection **list, struct collection *c)
{
  c->next = *list;
  c->link = list;
  if (c->next != nullptr)
    c->next->link = &c->next;
  *list = c;
}

void collection_remove(struct collection *c)
{
  if (c->link == nullptr)
    return;
  *c->link = c->next;
  if (c->next != nullptr)
    c->next->link = c->link;
  c->link = nullptr;
}

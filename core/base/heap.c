/* A pairing heap (Fredman, Sedgewick, Sleator, Tarjan, Algorithmica 1986). Each item is due before
 * its children, which form a list. An item's `link` is the pointer that points to it. */
#include "base/heap.h"

#include <stddef.h>

static void attach(struct heap_item **link, struct heap_item *item)
{
  *link = item;
  if (item != nullptr)
    item->link = link;
}

/* Joins two trees, either of which may be NULL. Returns the root. */
static struct heap_item *meld(struct heap_item *a, struct heap_item *b)
{
  if (a == nullptr || b == nullptr)
    return a == nullptr ? b : a;
  int is_a_first =
    a->deadline_us != b->deadline_us ? a->deadline_us < b->deadline_us : a->sequence < b->sequence;
  struct heap_item *root = is_a_first ? a : b, *other = is_a_first ? b : a;
  attach(&other->next, root->child);
  attach(&root->child, other);
  return root;
}

/* Joins a list of trees: first in pairs from the front, then the pairs from the back. */
static struct heap_item *meld_all(struct heap_item *list)
{
  struct heap_item *pairs = nullptr, *root = nullptr, *rest;
  for (; list != nullptr; list = rest) {
    rest = list->next == nullptr ? nullptr : list->next->next;
    struct heap_item *pair = meld(list, list->next);
    pair->next = pairs;
    pairs = pair;
  }
  for (; pairs != nullptr; pairs = rest) {
    rest = pairs->next;
    root = meld(root, pairs);
  }
  return root;
}

void heap_insert(struct heap *h, struct heap_item *item, int64_t deadline_us)
{
  *item = (struct heap_item){.deadline_us = deadline_us, .sequence = ++h->sequence};
  h->first = meld(h->first, item);
}

void heap_remove(struct heap *h, struct heap_item *item)
{
  if (item->sequence == 0)
    return;
  item->sequence = 0;
  if (item == h->first)
    h->first = nullptr;
  else
    attach(item->link, item->next);
  h->first = meld(h->first, meld_all(item->child));
}

struct heap_item *heap_pop(struct heap *h)
{
  struct heap_item *first = h->first;
  heap_remove(h, first);
  return first;
}

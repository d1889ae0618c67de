#include "store/btree.h"

#include <stdckdint.h>
#include <stdlib.h>

enum { SLOTS = 32, MAX_MERGED_SLOTS = SLOTS * 3 / 4 };

/* No node of a tree is empty. A leaf, whose height is 0, has a reference to each of its items. An
 * inner node has a reference to each child, and only borrows that child's first item. So a removed
 * value never stays in memory as a separator. */
struct btree_node {
  uint32_t references;
  uint16_t count, height;
  struct btree_node *next_garbage;
  struct btree_item *items[SLOTS];
  struct btree_node *children[]; /* only in an inner node */
};

/* --- memory ----------------------------------------------------------------- */

/* Estimates what malloc takes for a block: a word more, rounded up to 16 bytes. */
static size_t footprint(size_t size_bytes)
{
  return (size_bytes + 8 + 15) & ~(size_t)15;
}

static size_t node_size(unsigned height)
{
  return sizeof(struct btree_node) + (height > 0 ? SLOTS * sizeof(struct btree_node *) : 0);
}

static size_t data_length(const struct btree_item *item)
{
  return (size_t)item->key_length + item->text_length;
}

struct btree_item *btree_item_new(struct btree_pool *pool, struct slice key, struct slice text)
{
  int32_t length;
  if (ckd_add(&length, key.length, text.length))
    return nullptr;
  struct btree_item *item = malloc(sizeof *item + (size_t)length);
  if (item == nullptr)
    return nullptr;
  *item = (struct btree_item){1, (uint32_t)key.length, (uint32_t)text.length};
  memcpy(item->data, key.data, key.length);
  memcpy(item->data + key.length, text.data, text.length);
  pool->bytes += footprint(sizeof *item + data_length(item));
  return item;
}

void btree_item_release(struct btree_pool *pool, struct btree_item *item)
{
  if (--item->references > 0)
    return;
  pool->bytes -= footprint(sizeof *item + data_length(item));
  free(item);
}

static struct btree_node *new_node(struct btree_pool *pool, unsigned height)
{
  struct btree_node *node = malloc(node_size(height));
  if (node == nullptr)
    return nullptr;
  node->references = 1;
  node->count = 0;
  node->height = (uint16_t)height;
  pool->bytes += footprint(node_size(height));
  return node;
}

static void release_node(struct btree_pool *pool, struct btree_node *node)
{
  if (--node->references > 0)
    return;
  node->next_garbage = pool->garbage;
  pool->garbage = node;
}

void btree_sweep(struct btree_pool *pool, size_t bytes)
{
  const size_t before = pool->bytes;
  while (pool->garbage != nullptr && before - pool->bytes < bytes) {
    struct btree_node *node = pool->garbage;
    pool->garbage = node->next_garbage;
    for (unsigned i = 0; i < node->count; i++)
      if (node->height > 0)
        release_node(pool, node->children[i]);
      else
        btree_item_release(pool, node->items[i]);
    pool->bytes -= footprint(node_size(node->height));
    free(node);
  }
}

struct btree btree_copy(const struct btree *t)
{
  if (t->root != nullptr)
    t->root->references++;
  return *t;
}

void btree_clear(struct btree_pool *pool, struct btree *t)
{
  if (t->root != nullptr)
    release_node(pool, t->root);
  *t = (struct btree){};
}

/* --- the slots of a node ---------------------------------------------------- */

/* Moves slots within a node, or between two nodes of the same height. */
static void move_slots(struct btree_node *to, unsigned at, const struct btree_node *from,
                       unsigned first, unsigned count)
{
  memmove(to->items + at, from->items + first, count * sizeof(struct btree_item *));
  if (to->height > 0)
    memmove(to->children + at, from->children + first, count * sizeof(struct btree_node *));
}

static void open_slots(struct btree_node *node, unsigned at, unsigned count)
{
  move_slots(node, at + count, node, at, node->count - at);
  node->count += (uint16_t)count;
}

static void close_slot(struct btree_node *node, unsigned at)
{
  node->count--;
  move_slots(node, at, node, at + 1, node->count - at);
}

/* Inserts all slots of `from`, and takes a reference for each. */
static void share_slots(struct btree_node *to, unsigned at, const struct btree_node *from)
{
  open_slots(to, at, from->count);
  move_slots(to, at, from, 0, from->count);
  for (unsigned i = 0; i < from->count; i++)
    if (from->height > 0)
      from->children[i]->references++;
    else
      from->items[i]->references++;
}

static void insert_child(struct btree_node *parent, unsigned at, struct btree_node *child)
{
  open_slots(parent, at, 1);
  parent->items[at] = child->items[0];
  parent->children[at] = child;
}

/* Replaces a shared node by a copy, so that the caller may change it. Returns 0 or -1. */
static int unshare(struct btree_pool *pool, struct btree_node **node)
{
  if (USUALLY((*node)->references == 1))
    return 0;
  struct btree_node *copy = new_node(pool, (*node)->height);
  if (copy == nullptr)
    return -1;
  share_slots(copy, 0, *node);
  (*node)->references--;
  *node = copy;
  return 0;
}

/* --- reading ---------------------------------------------------------------- */

/* Compares an item's key with another key. Keys are short, so this beats a call of memcmp. */
ALWAYS_INLINE int compare(const struct btree_item *item, struct slice key)
{
  const size_t common = item->key_length < key.length ? item->key_length : key.length;
  size_t i = 0;
  while (i + 8 <= common && memcmp(item->data + i, key.data + i, 8) == 0)
    i += 8;
  for (; i < common; i++)
    if (item->data[i] != key.data[i])
      return (unsigned char)item->data[i] - (unsigned char)key.data[i];
  return (item->key_length > key.length) - (item->key_length < key.length);
}

struct place {
  unsigned at; /* the first slot whose key is not lower than the wanted key */
  bool is_equal;
};

static struct place find(const struct btree_node *node, struct slice key)
{
  unsigned low = 0, high = node->count;
  while (low < high) {
    const unsigned middle = (low + high) / 2;
    const int order = compare(node->items[middle], key);
    if (order == 0)
      return (struct place){middle, true};
    if (order < 0)
      low = middle + 1;
    else
      high = middle;
  }
  return (struct place){low, false};
}

/* Returns the slot of the child to which the wanted key belongs. */
static unsigned child_for(struct place p)
{
  return p.is_equal || p.at == 0 ? p.at : p.at - 1;
}

struct btree_item *btree_get(const struct btree *t, struct slice key)
{
  for (const struct btree_node *node = t->root; node != nullptr;) {
    const struct place p = find(node, key);
    if (p.is_equal)
      return node->items[p.at];
    node = node->height > 0 ? node->children[child_for(p)] : nullptr;
  }
  return nullptr;
}

void btree_seek(struct btree_cursor *c, const struct btree *t, struct slice key)
{
  *c = (struct btree_cursor){.height = t->root == nullptr ? 0 : (uint8_t)t->root->height};
  for (const struct btree_node *node = t->root; node != nullptr;) {
    const struct place p = find(node, key);
    c->nodes[node->height] = node;
    c->places[node->height] = (uint8_t)(node->height > 0 ? child_for(p) : p.at);
    node = node->height > 0 ? node->children[child_for(p)] : nullptr;
  }
}

const struct btree_item *btree_next(struct btree_cursor *c)
{
  if (c->nodes[0] == nullptr)
    return nullptr;
  unsigned height = 0;
  while (c->places[height] == c->nodes[height]->count) {
    if (height == c->height) {
      c->nodes[0] = nullptr;
      return nullptr;
    }
    c->places[++height]++;
  }
  for (; height > 0; height--) {
    c->nodes[height - 1] = c->nodes[height]->children[c->places[height]];
    c->places[height - 1] = 0;
  }
  return c->nodes[0]->items[c->places[0]++];
}

/* --- changing --------------------------------------------------------------- */

/* Takes an item out of a tree's counts, and releases it. */
static void drop_item(struct btree_pool *pool, struct btree *t, struct btree_item *item)
{
  t->count--;
  t->data_bytes -= data_length(item);
  btree_item_release(pool, item);
}

/* Splits a full child to make room for a key. Rising keys leave the nodes nearly full. */
static int split_child(struct btree_pool *pool, struct btree_node *parent, unsigned at,
                       struct slice key)
{
  struct btree_node *left = parent->children[at], *right = new_node(pool, left->height);
  if (right == nullptr)
    return -1;
  left->count = compare(left->items[SLOTS - 1], key) < 0 ? SLOTS - 1 : SLOTS / 2;
  right->count = (uint16_t)(SLOTS - left->count);
  move_slots(right, 0, left, left->count, right->count);
  insert_child(parent, at + 1, right);
  return 0;
}

/* The node must be neither shared nor full. */
// NOLINTNEXTLINE(misc-no-recursion): BTREE_LEVELS ends it
static int put_below(struct btree_pool *pool, struct btree *t, struct btree_node *node,
                     struct btree_item *item, struct btree_item **old)
{
  const struct slice key = btree_key(item);
  const struct place p = find(node, key);
  if (node->height == 0) {
    item->references++;
    t->count++;
    t->data_bytes += data_length(item);
    if (p.is_equal && old != nullptr) {
      *old = node->items[p.at];
      (*old)->references++;
    }
    if (p.is_equal)
      drop_item(pool, t, node->items[p.at]);
    else
      open_slots(node, p.at, 1);
    node->items[p.at] = item;
    return 0;
  }
  unsigned at = child_for(p);
  if (unshare(pool, &node->children[at]) != 0)
    return -1;
  if (node->children[at]->count == SLOTS) {
    if (split_child(pool, node, at, key) != 0)
      return -1;
    if (compare(node->items[at + 1], key) <= 0)
      at++;
  }
  const int result = put_below(pool, t, node->children[at], item, old);
  node->items[at] = node->children[at]->items[0];
  return result;
}

int btree_exchange(struct btree_pool *pool, struct btree *t, struct btree_item *item,
                   struct btree_item **old)
{
  if (t->root == nullptr)
    t->root = new_node(pool, 0);
  if (t->root == nullptr || unshare(pool, &t->root) != 0)
    return -1;
  if (t->root->count == SLOTS) {
    const unsigned height = t->root->height + 1U;
    struct btree_node *root = height < BTREE_LEVELS ? new_node(pool, height) : nullptr;
    if (root == nullptr)
      return -1;
    insert_child(root, 0, t->root);
    t->root = root;
  }
  return put_below(pool, t, t->root, item, old);
}

int btree_put(struct btree_pool *pool, struct btree *t, struct btree_item *item)
{
  return btree_exchange(pool, t, item, nullptr);
}

static void drop_child(struct btree_pool *pool, struct btree_node *parent, unsigned at)
{
  release_node(pool, parent->children[at]);
  close_slot(parent, at);
}

/* After a removal below a child, drops that child if it is empty, or merges a small neighbour into
 * it. That needs no memory, since only the child changes, and it is not shared. */
static void tidy_child(struct btree_pool *pool, struct btree_node *parent, unsigned at)
{
  struct btree_node *child = parent->children[at];
  if (child->count == 0) {
    drop_child(pool, parent, at);
    return;
  }
  if (at > 0 && child->count + parent->children[at - 1]->count <= MAX_MERGED_SLOTS) {
    at--;
    share_slots(child, 0, parent->children[at]);
    drop_child(pool, parent, at);
  } else if (at + 1 < parent->count &&
             child->count + parent->children[at + 1]->count <= MAX_MERGED_SLOTS) {
    share_slots(child, child->count, parent->children[at + 1]);
    drop_child(pool, parent, at + 1);
  }
  parent->items[at] = child->items[0];
}

// NOLINTNEXTLINE(misc-no-recursion): BTREE_LEVELS ends it
static int remove_below(struct btree_pool *pool, struct btree *t, struct btree_node **link,
                        struct slice key)
{
  if (unshare(pool, link) != 0)
    return -1;
  struct btree_node *node = *link;
  const struct place p = find(node, key);
  if (node->height > 0) {
    if (remove_below(pool, t, &node->children[child_for(p)], key) != 0)
      return -1;
    tidy_child(pool, node, child_for(p));
  } else if (p.is_equal) {
    drop_item(pool, t, node->items[p.at]);
    close_slot(node, p.at);
  }
  return 0;
}

int btree_remove(struct btree_pool *pool, struct btree *t, struct slice key)
{
  if (t->root == nullptr)
    return 0;
  if (remove_below(pool, t, &t->root, key) != 0)
    return -1;
  while (t->root->height > 0 && t->root->count == 1) {
    struct btree_node *old = t->root;
    t->root = old->children[0];
    t->root->references++;
    release_node(pool, old);
  }
  if (t->count == 0)
    btree_clear(pool, t);
  return 0;
}

/* btree.h - an ordered map from strings to texts: a B+ tree whose nodes are copied on write.
 *
 * Nodes and items count their references. So a copy of a tree takes O(1), and a later change copies
 * only the shared nodes on its path. Keys are in the order of their bytes.
 *
 * Freeing a million items would stop a node for almost half a second. So the nodes that no tree uses
 * any more wait in a *pool*, whose owner frees them in steps. Trees that share a node or an item must
 * use the same pool. */
#ifndef HEARSAY_STORE_BTREE_H
#define HEARSAY_STORE_BTREE_H

#include "base/bytes.h"

enum { BTREE_LEVELS = 16 };

/* All zeroes is an empty pool. */
struct btree_pool {
  size_t bytes;               /* the memory of all its nodes and items, including the garbage */
  struct btree_node *garbage; /* the list of unused nodes; nullptr if there are none */
};

/* Frees garbage until that has brought `bytes`, or until there is none left. */
void btree_sweep(struct btree_pool *pool, size_t bytes);

/* A key and its text. An item never changes. */
struct btree_item {
  uint32_t references, key_length, text_length;
  char data[];
};

static inline struct slice btree_key(const struct btree_item *item)
{
  return (struct slice){item->data, item->key_length};
}

static inline struct slice btree_text(const struct btree_item *item)
{
  return (struct slice){item->data + item->key_length, item->text_length};
}

/* Returns an item with one reference, or nullptr on out of memory. */
struct btree_item *btree_item_new(struct btree_pool *pool, struct slice key, struct slice text);

/* Gives up a reference, and frees the item if that was the last. */
void btree_item_release(struct btree_pool *pool, struct btree_item *item);

/* All zeroes is an empty tree. */
struct btree {
  struct btree_node *root;
  size_t count;      /* the number of its items */
  size_t data_bytes; /* the total length of their keys and texts */
};

/* Returns a copy, which later changes of `t` do not affect. Clear it to release it. O(1). */
struct btree btree_copy(const struct btree *t);

/* Removes all items. O(1), since the nodes only become garbage. */
void btree_clear(struct btree_pool *pool, struct btree *t);

/* Returns the item of a key, or nullptr. The item is valid until the tree changes. */
struct btree_item *btree_get(const struct btree *t, struct slice key);

/* Adds an item, in place of any other with the same key. The tree takes a reference of its own.
 * Returns 0; or -1 on out of memory, and then the tree has the same items as before. */
[[nodiscard]] int btree_put(struct btree_pool *pool, struct btree *t, struct btree_item *item);

/* As btree_put. If that replaces an item, `old` gets a reference to it, and otherwise stays as it is. */
[[nodiscard]] int btree_exchange(struct btree_pool *pool, struct btree *t, struct btree_item *item,
                                 struct btree_item **old);

/* Removes a key, if the tree has it. Returns as btree_put, since it may have to copy nodes. */
[[nodiscard]] int btree_remove(struct btree_pool *pool, struct btree *t, struct slice key);

/* A place between two items. It is valid until its tree changes. All zeroes is the end of a tree. */
struct btree_cursor {
  const struct btree_node *nodes[BTREE_LEVELS]; /* the path, by height */
  uint8_t places[BTREE_LEVELS], height;
};

/* Puts a cursor before the first key that is not lower than `key`. */
void btree_seek(struct btree_cursor *c, const struct btree *t, struct slice key);

/* Returns the item after a cursor, and moves past it. Returns nullptr at the end. */
const struct btree_item *btree_next(struct btree_cursor *c);

#endif

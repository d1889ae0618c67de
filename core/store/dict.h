/* dict.h - a map from strings to JSON texts, which can write and read its changes.
 *
 * The store of hearsay.durable keeps a dict as *pieces*. A piece is a JSON array of changes, and a
 * change is [key, value], or [key] for a removal:
 *
 *     [["milk",2],["tea"]]
 *
 * Read a dict through the functions of btree.h. Its changes leave garbage in its pool. */
#ifndef HEARSAY_STORE_DICT_H
#define HEARSAY_STORE_DICT_H

#include "store/btree.h"

enum { DICT_NOTES = 32 };

/* How a dict gets back to an earlier state. It notes its first changes one by one. A copy of its
 * trees covers all further changes, and a clear. That copy takes O(1), but makes the next changes
 * copy their nodes, which would slow down the usual short request. */
struct dict_history {
  struct dict_note {
    struct btree_item *item; /* the old item, or else the new one for its key; has a reference */
    bool was_there;          /* whether `items` had the key */
    bool was_changed;        /* whether `changed` needs no removal of it */
  } notes[DICT_NOTES];
  size_t count;
  bool has_copy;
  struct btree items, changed;
};

/* An empty dict has a pool, and is otherwise all zeroes. */
struct dict {
  struct btree_pool *pool;
  struct btree items;
  struct btree changed; /* has the keys that were set or removed; its texts mean nothing */
  bool notes_changes;   /* whether keys are added to `changed`. Its owner clears that tree */
  struct dict_history *history; /* null unless it remembers its changes */
};

/* Sets a key, which must be UTF-8, to a JSON text. Returns 0; or -1 on out of memory, and then the
 * dict has the same items as before. */
[[nodiscard]] int dict_set(struct dict *d, struct slice key, struct slice text);

/* Removes a key, if the dict has it. Returns as dict_set. */
[[nodiscard]] int dict_remove(struct dict *d, struct slice key);

/* Removes all items, and forgets the changes. O(1). */
void dict_clear(struct dict *d);

/* Begins to remember the changes by the three functions above. O(1). */
void dict_begin(struct dict *d, struct dict_history *history);

/* Stops that, and takes those changes back if `is_undone`. O(log n), however many they were. Returns
 * 0; or -1 on out of memory, and then some of them stay. */
[[nodiscard]] int dict_end(struct dict *d, bool is_undone);

/* Appends a piece with the present values of the keys that the cursor passes. The cursor may be in
 * `items` or in `changed`. The piece ends once `out` has `enough_bytes`. Returns 0, or -1 on out of
 * memory. */
[[nodiscard]] int dict_write_piece(const struct dict *d, struct btree_cursor *keys,
                                   size_t enough_bytes, struct bytes *out);

/* Returns about the length of the pieces that hold all items. O(1). */
size_t dict_piece_bytes(const struct dict *d);

/* Applies the changes of a piece, without noting them. Returns nullptr; or a static text that says
 * why it has stopped halfway. */
[[nodiscard]] const char *dict_load_piece(struct dict *d, struct slice piece);

#endif

/*
 * map_entries.h - reads the entries of a hearsay.crdt.map from its tables, for a snapshot. It runs
 * no Lua code and allocates nothing in the Lua state, so it gives the same values as Store:text_of
 * in lua/hearsay/crdt/map/store.lua without calling it. Tables of another shape give no entries.
 */
#ifndef HEARSAY_NODE_INSPECT_MAP_ENTRIES_H
#define HEARSAY_NODE_INSPECT_MAP_ENTRIES_H

#include "base/bytes.h"

#include <lua.h>

struct map_entries {
  struct slice key;  /* the present entry's key */
  struct bytes text; /* the JSON text of its value */
  uint64_t work;     /* the cells visited so far */
  lua_State *L;
  int top, kind, result;
};

/* Begins to read the map at the top of the stack. The stack must not be changed until the end. */
void map_entries_begin(struct map_entries *m, lua_State *L);

/* Moves to the next entry, in no fixed order. Returns false if there is none. */
bool map_entries_next(struct map_entries *m);

/* Restores the stack. Returns 0, or -1 if memory has run out meanwhile. */
[[nodiscard]] int map_entries_end(struct map_entries *m);

#endif

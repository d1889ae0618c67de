/*
 * lazy.h - a list that stays JSON text until a script looks at its values.
 *
 * Sets and logs return such lists. Taking a list's length, or putting the list into a message,
 * decodes nothing. Any other use "fills" the list: the text is decoded into the table, which is
 * then the same array that the decoder would have made.
 */
#ifndef HEARSAY_SCRIPT_LAZY_H
#define HEARSAY_SCRIPT_LAZY_H

#include "base/bytes.h"

#include <lua.h>

/* Sets up lazy lists in a Lua state, and wraps `next` and Lua's raw functions so that they call
 * lazy_fill. Raises. */
void lazy_open(lua_State *L);

/* Pushes a lazy list. `items` holds `count` JSON values, separated by commas. Raises. */
void lazy_push(lua_State *L, struct slice items, lua_Integer count);

/* Returns the JSON text of the items of the lazy list at `index`. The table's metatable must be the
 * state's lazy_mark. The text is valid until the list is filled or collected. */
struct slice lazy_items(lua_State *L, int index);

/* Fills the value at `index` if it is a lazy list or a view (shared.h). Call it before you read a
 * script's table without metamethods. Raises. */
void lazy_fill(lua_State *L, int index);

/* Prepares a table for a call of setmetatable, whose arguments are at stack indexes 1 and 2. It
 * fills the table if the table is a lazy list or a view. It also removes the metatable that marks a
 * JSON array, because that metatable is protected and setmetatable would refuse to replace it.
 * Raises. */
void lazy_release(lua_State *L);

#endif

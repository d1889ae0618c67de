/* lazy.h - a list that stays JSON text until a script looks at its values.
 *
 * Sets and logs return such lists. Counting one, or putting it into a message, decodes nothing. Any
 * other use fills it, and it is then the array that the decoder would have made. */
#ifndef HEARSAY_SCRIPT_LAZY_H
#define HEARSAY_SCRIPT_LAZY_H

#include "base/bytes.h"

#include <lua.h>

/* Prepares a state: `next` and the raw functions of Lua call lazy_fill. Raises. */
void lazy_open(lua_State *L);

/* Pushes a list. `items` has `count` JSON values with commas between them. Raises. */
void lazy_push(lua_State *L, struct slice items, lua_Integer count);

/* The items of a table that has the state's lazy_mark. Valid until it is filled or collected. */
struct slice lazy_items(lua_State *L, int index);

/* Fills the value at `index` if it is a lazy list or a view (shared.h). Call it before you read a
 * script's table without metamethods. Raises. */
void lazy_fill(lua_State *L, int index);

/* For wrappers of setmetatable, with its arguments at 1 and 2. Fills the table, and removes the
 * array mark, which is protected. Raises. */
void lazy_release(lua_State *L);

#endif

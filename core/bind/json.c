/*** JSON, encoded and decoded as in messages.
 *
 *     local json = require "hearsay.json"
 *     local node = require "hearsay"
 *
 *     node.on("empty", function()
 *       return { type = "empty_ok", object = {}, list = json.array(), nothing = json.null }
 *     end)
 *
 * The host encodes and decodes message bodies itself. Scripts need this module for `null`, for
 * empty arrays, and for text of their own. Integers have 64 bits, and floats stay floats. A decoded
 * array stays an array when it is empty. Null is `json.null`, because a table cannot contain nil.
 * Texts may be nested 128 deep.
 * @module hearsay.json */
#include "bind/bind.h"
#include "script/lazy.h"

#include <string.h>

/* Reads a flag. A table there would be options, which these functions do not have. */
static bool check_flag(lua_State *L, const char *where, int argument)
{
  if (lua_istable(L, argument))
    bind_refuse(L, where, argument, "true or false");
  return lua_toboolean(L, argument);
}

/*** Encodes a value. A table with the elements 1 to n becomes an array, and a table whose keys are
 * strings becomes an object. Any other table, such as `{ [5] = true }`, raises an error.
 * An empty table becomes `{}`, unless it comes from json.array or from a decoded array.
 * @param value
 * @tparam[opt=false] boolean canonical sort the keys of objects
 * @treturn string
 * @raise if JSON has no such value; the message contains the path to it */
static int encode(lua_State *L)
{
  luaL_checkany(L, 1);
  struct error e;
  if (value_push_text(L, 1, check_flag(L, "json.encode", 2) ? VALUE_SORTED_KEYS : 0, &e) != 0)
    return luaL_error(L, "%s", e.text);
  return 1;
}

/*** Decodes a string of JSON.
 * @tparam string text
 * @tparam[opt=false] boolean unique_keys refuse an object that has a key twice; by default the last
 *   one wins
 * @tparam[opt=false] boolean wide accept as much as Maelstrom does: an integer of more than 64 bits
 *   becomes a json.raw value, and values may be nested 1,000 deep
 * @return the value; or nil and a message with the position of the wrong byte, from 0 */
static int decode(lua_State *L)
{
  struct slice text = bind_check_slice(L, 1);
  int flags = (check_flag(L, "json.decode", 2) ? VALUE_UNIQUE_KEYS : 0) |
              (check_flag(L, "json.decode", 3) ? VALUE_WIDE : 0);
  struct error e;
  return value_decode(L, text, flags, &e) == 0 ? 1 : bind_push_result(L, -1, &e);
}

/*** Marks a table as an array, so that it is encoded as `[]` when it is empty.
 * @tparam[opt={}] table t with the elements 1 to n
 * @treturn table t itself */
static int array(lua_State *L)
{
  if (lua_isnoneornil(L, 1)) {
    lua_settop(L, 0);
    lua_newtable(L);
  }
  lua_settop(L, 1);
  if (value_is_array(L, 1))
    return 1;
  luaL_checktype(L, 1, LUA_TTABLE);
  lazy_fill(L, 1);
  value_mark_array(L);
  return 1;
}

/*** Whether a value is a decoded array, comes from json.array, or is a set or a list from
 * hearsay.seen or hearsay.log.
 * @param value
 * @treturn boolean */
static int is_array(lua_State *L)
{
  lua_pushboolean(L, value_is_array(L, 1));
  return 1;
}

/*** Makes a value that is encoded as this text.
 * @tparam string text valid JSON without a newline
 * @treturn table
 * @raise if the text is not valid */
static int raw(lua_State *L)
{
  struct slice text = bind_check_slice(L, 1);
  struct error e;
  if (value_decode(L, text, 0, &e) != 0)
    return luaL_error(L, "json.raw: not JSON: %s", e.text);
  if (memchr(text.data, '\n', text.length) != nullptr)
    return luaL_error(L, "json.raw: a message is one line, so its text may have no newline");
  value_push_raw(L, text);
  return 1;
}

/*** The null of messages.
 * @tfield userdata null equal only to itself */
int bind_json(lua_State *L)
{
  static const luaL_Reg functions[] = {{"array", array},   {"decode", decode},
                                       {"encode", encode}, {"is_array", is_array},
                                       {"raw", raw},       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  lua_pushlightuserdata(L, nullptr);
  lua_setfield(L, -2, "null");
  return 1;
}

/* digest.c - the module hearsay.digest: hashes and copies of values, for the library. */
#include "base/hash.h"
#include "bind/bind.h"
#include "script/lazy.h"
#include "script/value.h"
#include "wire/json_hash.h"
#include "wire/json_read.h"

enum { BYTES_A_VALUE = 128 }; /* a long string counts as several values */

/* bytes(text): returns the hash of a string, as an integer. */
static int of_bytes(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  lua_pushinteger(L, (lua_Integer)hash_bytes(text.data, text.length, 0));
  return 1;
}

/* words(text): returns a hash that does not depend on the order of the text's words. */
static int of_words(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)json_hash_words(bind_check_slice(L, 1)));
  return 1;
}

/* unordered(text, share): returns the hash of a JSON text; see json_hash. Raises. */
static int of_unordered(lua_State *L)
{
  static const char *const shares[] = {[JSON_SHARE_WHOLE] = "whole",
                                       [JSON_SHARE_MEMBERS] = "members",
                                       [JSON_SHARE_ANY] = "any",
                                       nullptr};
  const enum json_share share = (enum json_share)luaL_checkoption(L, 2, "whole", shares);
  uint64_t hash;
  const char *why = json_hash(bind_check_slice(L, 1), share, &hash);
  if (why != nullptr)
    return luaL_error(L, "cannot hash a JSON text: %s", why);
  lua_pushinteger(L, (lua_Integer)hash);
  return 1;
}

/* Subtracts the size of the value at the top of the stack from `room`, and returns the rest. It
 * stops as soon as the rest is negative, so it also terminates for a table that contains itself.
 * Raises. */
static lua_Integer room_after(lua_State *L, lua_Integer room)
{
  room--;
  if (lua_type(L, -1) == LUA_TSTRING)
    return room - (lua_Integer)(lua_rawlen(L, -1) / BYTES_A_VALUE);
  if (!lua_istable(L, -1))
    return room;
  const int table = lua_gettop(L);
  luaL_checkstack(L, LUA_MINSTACK, nullptr);
  lazy_fill(L, table);
  for (lua_pushnil(L); room >= 0 && lua_next(L, table) != 0; lua_pop(L, 1)) // table key item
    room = room_after(L, room);
  lua_settop(L, table);
  return room;
}

/* Hashes a JSON text so that [] and {} are equal. */
static uint64_t hash_of_json(struct slice text)
{
  uint64_t hash = 0;
  size_t start = 0;
  for (size_t at = 0; at + 1 < text.length; at++) {
    const char *two = text.data + at;
    if ((two[0] == '[' && two[1] == ']') || (two[0] == '{' && two[1] == '}')) {
      hash = hash_bytes(text.data + start, at - start, hash + 1);
      start = at + 2;
    }
  }
  return hash_bytes(text.data + start, text.length - start, hash);
}

/* json(text): returns the hash of a JSON text. An empty array counts as an empty object. */
static int of_json(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)hash_of_json(bind_check_slice(L, 1)));
  return 1;
}

/* value(value, max_values): encodes a value as JSON with sorted keys, and returns the hash of that
 * text, as `json` does, and the text. Returns nil and a description if the value cannot be encoded,
 * or contains more than `max_values` values. */
static int of_value(lua_State *L)
{
  struct error e;
  const lua_Integer room = luaL_optinteger(L, 2, -1);
  lua_settop(L, 1);
  const bool is_large = room >= 0 && room_after(L, room) < 0;
  if (is_large || value_push_text(L, 1, VALUE_SORTED_KEYS | VALUE_WIDE, &e) != 0) {
    lua_pushnil(L);
    if (is_large)
      lua_pushfstring(L, "a large %s", luaL_typename(L, 1));
    else
      lua_pushfstring(L, "a %s that is not JSON", luaL_typename(L, 1));
    return 2;
  }
  lua_pushinteger(L, (lua_Integer)hash_of_json(bind_check_slice(L, -1))); // value text hash
  lua_insert(L, -2);
  return 2;
}

/* Replaces the decoded value at the top of the stack by a deep copy. Raises. */
static void copy_top(lua_State *L, int depth_left)
{
  if (!lua_istable(L, -1))
    return;
  const int from = lua_gettop(L), to = from + 1;
  if (depth_left == 0)
    luaL_error(L, "the value is nested too deeply");
  luaL_checkstack(L, LUA_MINSTACK, nullptr);
  lazy_fill(L, from);
  lua_createtable(L, (int)lua_rawlen(L, from), 0);
  if (value_is_array(L, from))
    value_mark_array(L);
  for (lua_pushnil(L); lua_next(L, from) != 0; lua_rawset(L, to)) { // from to key item
    copy_top(L, depth_left - 1);
    lua_pushvalue(L, -2);
    lua_insert(L, -2); // from to key key copy
  }
  lua_replace(L, from);
}

/* copy(value): returns a deep copy of a decoded JSON value. */
static int copy(lua_State *L)
{
  lua_settop(L, 1);
  copy_top(L, JSON_WIDE_DEPTH);
  return 1;
}

/* The stack index of the table in which `clone` maps tables to their copies. It holds nil until a
 * table contains another, since most values need no such map. */
enum { CLONES = 2 };

/* Replaces the table at the top of the stack by its clone. Raises. */
static void clone_top(lua_State *L, int depth_left)
{
  const int from = lua_gettop(L), to = from + 1;
  luaL_checkstack(L, LUA_MINSTACK, nullptr);
  lazy_fill(L, from);
  lua_createtable(L, (int)lua_rawlen(L, from), 0);
  if (lua_getmetatable(L, from))
    lua_setmetatable(L, to);
  if (!lua_isnil(L, CLONES)) {
    lua_pushvalue(L, to);
    lua_rawsetp(L, CLONES, lua_topointer(L, from));
  }
  for (lua_pushnil(L); lua_next(L, from) != 0; lua_rawset(L, to)) { // from to key item
    if (lua_istable(L, -1) && depth_left > 0) {
      if (lua_isnil(L, CLONES)) {
        lua_newtable(L);
        lua_replace(L, CLONES);
        lua_pushvalue(L, to);
        lua_rawsetp(L, CLONES, lua_topointer(L, from));
      }
      if (lua_rawgetp(L, CLONES, lua_topointer(L, -1)) == LUA_TNIL) {
        lua_pop(L, 1);
        clone_top(L, depth_left - 1);
      } else {
        lua_replace(L, -2);
      }
    }
    lua_pushvalue(L, -2);
    lua_insert(L, -2); // from to key key clone
  }
  lua_replace(L, from);
}

/* clone(value): returns a deep copy of any value, with the same metatables and cycles. Tables that
 * are keys, or deeper than JSON may be, are not copied. */
static int clone(lua_State *L)
{
  lua_settop(L, 1);
  lua_pushnil(L); // value clones
  lua_pushvalue(L, 1);
  if (lua_istable(L, -1))
    clone_top(L, JSON_WIDE_DEPTH);
  return 1;
}

int bind_digest(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"bytes", of_bytes},         {"clone", clone},    {"copy", copy},      {"json", of_json},
    {"unordered", of_unordered}, {"value", of_value}, {"words", of_words}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}

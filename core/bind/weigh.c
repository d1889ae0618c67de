/* weigh.c - the private module hearsay.weigh, with which lua/hearsay/internal/intake.lua finds a
 * client's value too deep or too long without encoding it. */
#include "bind/bind.h"
#include "script/lazy.h"

#include <math.h>

/* The most bytes of JSON for one byte of a string, and for a number or a value's punctuation. */
static constexpr double MAX_ESCAPE = 6;
static constexpr double MAX_SCALAR = 26;

/* The results of `weigh` that are no length. */
constexpr double TOO_DEEP = -1;
constexpr double HAS_OBJECT = -2;

static double escaped_bytes(lua_State *L, int index)
{
  return lua_type(L, index) == LUA_TSTRING ? MAX_ESCAPE * (double)lua_rawlen(L, index) : 0;
}

/* Whether the table on top of the stack is an object of lua/hearsay/internal/table_use.lua. */
static bool is_object(lua_State *L)
{
  if (value_is_array(L, -1) || luaL_getmetafield(L, -1, "__hearsay_contents") == LUA_TNIL)
    return false;
  lua_pop(L, 1);
  return true;
}

/* Returns an upper bound of the length as JSON of the value on top of the stack. After HAS_OBJECT,
 * that object is on top. */
static double weigh(lua_State *L, lua_Integer levels)
{
  const int type = lua_type(L, -1);
  if (type != LUA_TTABLE)
    return type == LUA_TUSERDATA ? HUGE_VAL : MAX_SCALAR + escaped_bytes(L, -1);
  if (levels <= 0)
    return TOO_DEEP;
  luaL_checkstack(L, 8, nullptr);
  if (is_object(L))
    return HAS_OBJECT;
  const int table = lua_gettop(L);
  double sum = MAX_SCALAR;
  lazy_fill(L, table);
  for (lua_pushnil(L); lua_next(L, table) != 0; lua_pop(L, 1)) { // table key value
    const double bytes = weigh(L, levels - 1);
    if (bytes < 0)
      return bytes;
    sum += bytes + escaped_bytes(L, -2) + MAX_SCALAR;
  }
  return sum;
}

/* weigh(value, levels): returns an upper bound of a value's length as JSON. Returns nothing if it
 * is nested deeper than `levels`; or nil and an object of the library that is in it. */
static int weigh_value(lua_State *L)
{
  const lua_Integer levels = luaL_checkinteger(L, 2);
  luaL_argcheck(L, levels <= 200, 2, "too many levels");
  lua_settop(L, 1);
  const double bytes = weigh(L, levels);
  if (bytes >= 0) {
    lua_pushnumber(L, bytes);
    return 1;
  }
  if (bytes <= HAS_OBJECT) {
    lua_pushnil(L);
    lua_insert(L, -2);
    return 2;
  }
  return 0;
}

int bind_weigh(lua_State *L)
{
  lua_pushcfunction(L, weigh_value);
  return 1;
}

/* A lazy list is a table without elements, so that each access reaches its metamethods. It keeps
 * its text and its count under two light userdata, which a script cannot make. */
#include "script/lazy.h"

#include "script/shared.h"
#include "script/state_data.h"
#include "script/value.h"
#include "script/wrap.h"

#include <lauxlib.h>

/* The keys are constants, because the addresses of variables would differ from run to run. */
#define TEXT_KEY ((void *)1)
#define COUNT_KEY ((void *)2)

void lazy_push(lua_State *L, struct slice items, lua_Integer count)
{
  if (count == 0) {
    lua_newtable(L);
    value_mark_array(L);
    return;
  }
  /* Copy the text first, since a later allocation may run a finalizer that moves the text. */
  lua_pushlstring(L, items.data, items.length);
  lua_createtable(L, 0, 2); // text list
  lua_insert(L, -2);
  lua_rawsetp(L, -2, TEXT_KEY); // list
  lua_pushinteger(L, count);
  lua_rawsetp(L, -2, COUNT_KEY);
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->lazy_mark.reference);
  lua_setmetatable(L, -2);
}

struct slice lazy_items(lua_State *L, int index)
{
  struct slice items;
  lua_rawgetp(L, index, TEXT_KEY);
  items.data = lua_tolstring(L, -1, &items.length);
  lua_pop(L, 1); /* the list keeps the string alive */
  return items;
}

static void decode_into(lua_State *L, int list)
{
  struct slice text;
  struct error e;
  luaL_checkstack(L, 4, nullptr);
  lua_pushfstring(L, "[%s]", lazy_items(L, list).data); // text
  text.data = lua_tolstring(L, -1, &text.length);
  if (value_decode(L, text, VALUE_WIDE, &e) != 0) // text values
    luaL_error(L, "%s", e.text);
  for (lua_Integer i = 1; lua_rawgeti(L, -1, i) != LUA_TNIL; i++)
    lua_rawseti(L, list, i);
  lua_pop(L, 3);
  lua_pushnil(L);
  lua_rawsetp(L, list, TEXT_KEY);
  lua_pushnil(L);
  lua_rawsetp(L, list, COUNT_KEY);
  lua_pushvalue(L, list);
  value_mark_array(L);
  lua_pop(L, 1);
}

void lazy_fill(lua_State *L, int index)
{
  if (!lua_istable(L, index) || !lua_getmetatable(L, index))
    return;
  const bool is_lazy = lua_topointer(L, -1) == state_data(L)->lazy_mark.address;
  lua_pop(L, 1);
  if (is_lazy)
    decode_into(L, lua_absindex(L, index));
  else
    shared_fill(L, index);
}

void lazy_release(lua_State *L)
{
  if (!(lua_istable(L, 2) || lua_isnil(L, 2)) || !lua_istable(L, 1) || !lua_getmetatable(L, 1))
    return;
  lua_pop(L, 1);
  lazy_fill(L, 1);
  if (!lua_getmetatable(L, 1))
    return;
  const bool is_marked = lua_topointer(L, -1) == state_data(L)->array_mark.address;
  lua_pop(L, 1);
  if (is_marked) {
    lua_pushnil(L);
    lua_setmetatable(L, 1);
  }
}

/* --- metamethods ------------------------------------------------------------ */

static int get(lua_State *L)
{
  lazy_fill(L, 1);
  lua_rawget(L, 1);
  return 1;
}

static int set(lua_State *L)
{
  lazy_fill(L, 1);
  lua_rawset(L, 1);
  return 0;
}

static int length(lua_State *L)
{
  lua_rawgetp(L, 1, COUNT_KEY);
  return 1;
}

/* Implements __pairs. Its upvalue is Lua's own `next`. */
static int iterate(lua_State *L)
{
  lazy_fill(L, 1);
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_pushvalue(L, 1);
  lua_pushnil(L);
  return 3;
}

static int fill_first(lua_State *L)
{
  lazy_fill(L, 1);
  return wrap_call_original(L);
}

static int release_first(lua_State *L)
{
  lazy_release(L);
  return wrap_call_original(L);
}

void lazy_open(lua_State *L)
{
  static const luaL_Reg methods[] = {{"__index", get},
                                     {"__len", length},
                                     {"__newindex", set},
                                     {"__pairs", iterate},
                                     {nullptr, nullptr}};
  static const char *const raw[] = {"next", "rawget", "rawlen", "rawset"};
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->lazy_mark.reference); // mark
  lua_getglobal(L, "next");
  luaL_setfuncs(L, methods, 1);
  lua_pop(L, 1);
  for (size_t i = 0; i < sizeof raw / sizeof *raw; i++)
    wrap_function(L, "_G", raw[i], fill_first);
  if (!state_data(L)->is_sandboxed) { /* the sandbox has its own wrappers */
    wrap_function(L, "_G", "setmetatable", release_first);
    wrap_function(L, "debug", "setmetatable", release_first);
  }
}

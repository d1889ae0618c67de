#include "script/value.h"

#include "script/state_data.h"

#include <lauxlib.h>

/* Makes a metatable in the registry. A script sees only its name. */
static struct state_mark make_mark(lua_State *L, const char *name)
{
  struct state_mark mark;
  lua_createtable(L, 0, 2); // mark
  lua_pushstring(L, name);  // mark name
  lua_pushvalue(L, -1);     // mark name name
  lua_setfield(L, -3, "__name");
  lua_setfield(L, -2, "__metatable");
  mark.address = lua_topointer(L, -1);
  mark.reference = luaL_ref(L, LUA_REGISTRYINDEX);
  return mark;
}

/* __len of a raw value: nil, since it is no list. */
static int raw_length(lua_State *L)
{
  lua_pushnil(L);
  return 1;
}

/* __tostring of a raw value: its JSON text. */
static int raw_text(lua_State *L)
{
  lua_rawgeti(L, 1, 1);
  return 1;
}

void value_open(lua_State *L)
{
  struct state_data *d = state_data(L);
  d->array_mark = make_mark(L, "hearsay.array");
  d->lazy_mark = make_mark(L, "hearsay.array");
  d->raw_mark = make_mark(L, "hearsay.raw");
  lua_rawgeti(L, LUA_REGISTRYINDEX, d->raw_mark.reference); // mark
  lua_pushcclosure(L, raw_length, 0);
  lua_setfield(L, -2, "__len");
  lua_pushcclosure(L, raw_text, 0);
  lua_setfield(L, -2, "__tostring");
  lua_pop(L, 1);
  for (int i = 0; i < 1 << d->name_bits; i++) { /* in a row, so the registry uses its array part */
    lua_pushboolean(L, 0);
    d->names[i].reference = luaL_ref(L, LUA_REGISTRYINDEX);
  }
}

void value_mark_array(lua_State *L)
{
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->array_mark.reference);
  lua_setmetatable(L, -2);
}

void value_push_raw(lua_State *L, struct slice text)
{
  lua_pushlstring(L, text.data, text.length); /* first: a finalizer may move the text */
  lua_createtable(L, 1, 0);                   // text raw
  lua_insert(L, -2);
  lua_rawseti(L, -2, 1); // raw
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->raw_mark.reference);
  lua_setmetatable(L, -2);
}

int value_field(lua_State *L, int index, const char *key)
{
  index = lua_absindex(L, index);
  lua_pushstring(L, key);
  return lua_rawget(L, index);
}

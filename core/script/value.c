#include "script/value.h"

#include "script/state_data.h"

#include <lauxlib.h>

static const char array_name[] = "hearsay.array", raw_name[] = "hearsay.raw";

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

static void push_metatable(lua_State *L, const char *name, const luaL_Reg *methods)
{
  lua_createtable(L, 0, 2);
  lua_pushstring(L, name);
  lua_setfield(L, -2, "__name");
  if (methods != nullptr)
    luaL_setfuncs(L, methods, 0);
}

/* Makes a metatable in the registry. For it, getmetatable returns the twin at the top of the stack.
 * A script could give the mark itself a finalizer, which the sandbox forbids. */
static struct state_mark make_mark(lua_State *L, const char *name, const luaL_Reg *methods)
{
  struct state_mark mark;
  push_metatable(L, name, methods); // twin mark
  lua_pushvalue(L, -2);
  lua_setfield(L, -2, "__metatable");
  mark.address = lua_topointer(L, -1);
  mark.reference = luaL_ref(L, LUA_REGISTRYINDEX); // twin
  return mark;
}

void value_open(lua_State *L)
{
  static const luaL_Reg raw[] = {
    {"__len", raw_length}, {"__tostring", raw_text}, {nullptr, nullptr}};
  struct state_data *d = state_data(L);
  push_metatable(L, array_name, nullptr); // twin
  d->array_mark = make_mark(L, array_name, nullptr);
  d->lazy_mark = make_mark(L, array_name, nullptr);
  push_metatable(L, raw_name, raw); // twin twin
  d->raw_mark = make_mark(L, raw_name, raw);
  lua_pop(L, 2);
  lua_pushliteral(L, "__name");
  d->name_key = luaL_ref(L, LUA_REGISTRYINDEX);
  lua_pushliteral(L, "__hearsay_data");
  d->data_key = luaL_ref(L, LUA_REGISTRYINDEX);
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

enum value_twin value_twin_of(lua_State *L, int index)
{
  enum value_twin twin = VALUE_NO_TWIN;
  if (!lua_istable(L, index) || !lua_getmetatable(L, index))
    return twin;
  lua_rawgeti(L, LUA_REGISTRYINDEX, state_data(L)->name_key); /* a new string may run a finalizer */
  if (lua_rawget(L, -2) == LUA_TSTRING) {                     // metatable name
    const char *name = lua_tostring(L, -1);
    if (strcmp(name, array_name) == 0)
      twin = VALUE_ARRAY_TWIN;
    else if (strcmp(name, raw_name) == 0)
      twin = VALUE_RAW_TWIN;
  }
  lua_pop(L, 2);
  return twin;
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

#include "bind/bind.h"

#include "script/state_data.h"
#include "script/value.h"

#include <lauxlib.h>

int luaopen_cjson(lua_State *L); /* of lua-cjson */

static void preload(lua_State *L, const char *name, lua_CFunction open)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_PRELOAD_TABLE);
  luaL_setfuncs(L, (luaL_Reg[]){{name, open}, {NULL, NULL}}, 0);
  lua_pop(L, 1);
}

void bind_node_modules(lua_State *L)
{
  preload(L, "hearsay.core", bind_core);
  preload(L, "hearsay.ids", bind_ids);
  preload(L, "hearsay.json", bind_json);
  preload(L, "hearsay.log", bind_log);
  preload(L, "hearsay.seen", bind_seen);
#ifndef HEARSAY_NO_CJSON
  preload(L, "cjson", luaopen_cjson);
#endif
}

void bind_all_modules(lua_State *L)
{
  bind_node_modules(L);
  preload(L, "hearsay.command_line", bind_command_line);
  preload(L, "hearsay.machine", bind_machine);
  preload(L, "hearsay.random", bind_random);
  preload(L, "hearsay.sweep", bind_sweep);
  preload(L, "hearsay.world", bind_world);
}

void bind_new_type(lua_State *L, const char *name, const luaL_Reg *meta, const luaL_Reg *methods,
                   int is_spliced)
{
  static const luaL_Reg none[] = {{NULL, NULL}};
  luaL_newmetatable(L, name); // metatable
  lua_pushvalue(L, -1);       // an upvalue of each function: see bind_check_self
  luaL_setfuncs(L, meta == NULL ? none : meta, 1);
  lua_newtable(L); // metatable methods
  lua_pushvalue(L, -2);
  luaL_setfuncs(L, methods == NULL ? none : methods, 1);
  lua_setfield(L, -2, "__index"); // metatable
  if (is_spliced) {
    lua_pushboolean(L, 1);
    lua_setfield(L, -2, VALUE_SPLICE_FIELD);
  }
  lua_pushstring(L, name);
  lua_setfield(L, -2, "__metatable"); /* what getmetatable returns */
  lua_pop(L, 1);
}

int bind_push_result(lua_State *L, int result, const struct error *e)
{
  if (result != -1) {
    lua_pushboolean(L, 1);
    return 1;
  }
  lua_pushnil(L);
  lua_pushstring(L, e->text);
  return 2;
}

void *bind_check_self(lua_State *L, const char *type)
{
  void *self = lua_touserdata(L, 1);
  if (self != NULL && lua_getmetatable(L, 1)) {
    int is_of_type = lua_rawequal(L, -1, lua_upvalueindex(1));
    lua_pop(L, 1);
    if (is_of_type)
      return self;
  }
  return luaL_checkudata(L, 1, type); /* says what is wrong */
}

size_t bind_begin_array(lua_State *L, struct bytes **text)
{
  *text = &state_data(L)->text;
  if (bytes_append_byte(*text, '[') != 0)
    luaL_error(L, "out of memory");
  return (*text)->length - 1;
}

void bind_end_array(lua_State *L, size_t begin, size_t count, int result)
{
  enum { KEPT_BYTES = 64 << 10 };
  struct bytes *text = &state_data(L)->text;
  result |= bytes_append_byte(text, ']');
  const size_t length = text->length - begin;
  text->length = begin; /* before anything raises */
  if (result != 0)
    luaL_error(L, "out of memory");
  lua_pushlstring(L, text->data + begin, length);
  bytes_trim(text, KEPT_BYTES);
  value_make_raw(L); // array
  lua_pushinteger(L, (lua_Integer)count);
  lua_rawseti(L, -2, 2);
}

struct slice bind_check_slice(lua_State *L, int argument)
{
  struct slice s;
  luaL_checktype(L, argument, LUA_TSTRING);
  s.data = lua_tolstring(L, argument, &s.length);
  return s;
}

int64_t bind_check_duration_us(lua_State *L, int argument)
{
  lua_Number seconds = luaL_checknumber(L, argument);
  if (!(seconds >= 0 && seconds <= 1e9))
    luaL_argerror(L, argument, "expected seconds, from 0 to 1e9");
  return (int64_t)(seconds * 1e6 + 0.5);
}

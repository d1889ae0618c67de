#include "bind/bind.h"

#include "node/tasks/task_data.h"
#include "script/frames.h"
#include "script/slips.h"

/* The index of a type's methods in its metatable. A type may replace its __index by a function. */
enum { METHODS_SLOT = 1 };

void bind_new_type(lua_State *L, const char *name, const luaL_Reg *meta, const luaL_Reg *methods)
{
  luaL_newmetatable(L, name); // metatable
  lua_newtable(L);            // metatable methods
  lua_pushvalue(L, -1);
  lua_rawseti(L, -3, METHODS_SLOT);
  lua_setfield(L, -2, "__index"); // metatable
  lua_pushstring(L, name);
  lua_setfield(L, -2, "__metatable"); /* what getmetatable returns */
  lua_pop(L, 1);
  bind_extend_type(L, name, meta, methods);
}

/* Each function gets the metatable as its upvalue: see bind_check_self. */
void bind_extend_type(lua_State *L, const char *name, const luaL_Reg *meta, const luaL_Reg *methods)
{
  luaL_getmetatable(L, name); // metatable
  if (meta != nullptr) {
    lua_pushvalue(L, -1);
    luaL_setfuncs(L, meta, 1);
  }
  bind_push_methods(L, name); // metatable methods
  lua_pushvalue(L, -2);
  luaL_setfuncs(L, methods, 1);
  lua_pop(L, 2);
}

/* Its upvalues are the names of the metamethod and of the type. */
static int refuse_use(lua_State *L)
{
  lua_settop(L, 2);
  state_require(L, "hearsay.internal.table_use"); // object key table_use
  lua_getfield(L, -1, "refusals");
  lua_getfield(L, -1, lua_tostring(L, lua_upvalueindex(1)));
  lua_pushvalue(L, lua_upvalueindex(2));
  lua_pushvalue(L, 2);
  lua_call(L, 2, 0);
  return 0;
}

/* Sets a metamethod in the metatable at the top, unless it has that one. */
static void add_refusal(lua_State *L, const char *metamethod, const char *type)
{
  if (lua_getfield(L, -1, metamethod) == LUA_TNIL) {
    lua_pushstring(L, metamethod);
    lua_pushstring(L, type);
    lua_pushcclosure(L, refuse_use, 2);
    lua_setfield(L, -3, metamethod);
  }
  lua_pop(L, 1);
}

void bind_restrict_type(lua_State *L, const char *name)
{
  luaL_getmetatable(L, name); // metatable
  add_refusal(L, "__len", name);
  add_refusal(L, "__newindex", name);
  add_refusal(L, "__pairs", name);
  bind_push_methods(L, name); // metatable methods
  lua_createtable(L, 0, 1);
  add_refusal(L, "__index", name);
  lua_setmetatable(L, -2);
  lua_pop(L, 2);
}

void bind_push_methods(lua_State *L, const char *type)
{
  luaL_getmetatable(L, type);
  lua_rawgeti(L, -1, METHODS_SLOT); // metatable methods
  lua_remove(L, -2);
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
  if (self != nullptr && lua_getmetatable(L, 1)) {
    int is_of_type = lua_rawequal(L, -1, lua_upvalueindex(1));
    lua_pop(L, 1);
    if (is_of_type)
      return self;
  }
  return slips_check_self(L, type);
}

int bind_push_decoded(lua_State *L, struct slice items)
{
  struct error e;
  lua_pushfstring(L, "[%s]", lua_pushlstring(L, items.data, items.length));
  return value_decode(L, bind_check_slice(L, -1), 0, &e) == 0 ? 1 : luaL_error(L, "%s", e.text);
}

void bind_check_node(lua_State *L)
{
  if (state_data(L)->owner == nullptr)
    luaL_error(L, "there is no node here: run the script as a node, or in the simulator");
}

struct slice bind_check_slice(lua_State *L, int argument)
{
  struct slice s;
  luaL_checktype(L, argument, LUA_TSTRING);
  s.data = lua_tolstring(L, argument, &s.length);
  return s;
}

void bind_refuse(lua_State *L, const char *where, int argument, const char *expected)
{
  state_require(L, "hearsay.internal.expect"); // expect
  lua_getfield(L, -1, "that");
  lua_pushstring(L, where);
  lua_pushboolean(L, 0);
  lua_pushstring(L, expected);
  lua_pushvalue(L, argument);
  lua_call(L, 4, 0);
}

void bind_check_intake(lua_State *L, const char *check, int argument, struct slice text)
{
  enum { ALWAYS_FITS = 248 }; /* so short a text has at most 124 levels, and fits any message */
  if (text.length <= ALWAYS_FITS || node_of(L) == nullptr || !task_serves_client(node_of(L)))
    return;
  state_require(L, "hearsay.internal.intake"); // intake
  lua_getfield(L, -1, check);
  lua_pushvalue(L, argument);
  lua_call(L, 1, 0);
  lua_pop(L, 1);
}

/* A function in C, such as that of `ipairs`, acts for its caller. */
void bind_check_loaded(lua_State *L)
{
  if (node_of(L)->id.length > 0)
    return;
  const lua_Debug caller = frames_line(L);
  if (caller.currentline < 0 || !frames_is_scripts(&caller))
    return;
  lua_pushfstring(L, "%s:%d: %s", caller.short_src, caller.currentline, BIND_EARLY_READ);
  (void)lua_error(L);
}

int64_t bind_check_duration_us(lua_State *L, int argument)
{
  lua_Number seconds = luaL_checknumber(L, argument);
  if (!(seconds >= 0 && seconds <= 1e9))
    luaL_argerror(L, argument, "expected seconds, from 0 to 1e9");
  return (int64_t)(seconds * 1e6 + 0.5);
}

#include "node/tasks/hooks.h"

#include "node/node_data.h"
#include "script/watchdog.h"

#include <lauxlib.h>

#define FUNCTIONS "hearsay.hooks" /* in the registry: coroutine -> function, with weak keys */

enum { STEP = 1000 }; /* instructions between the watchdog's checks, if the hook has no count */

/* Replaces the coroutine at the top of the stack by its hook function. A coroutine that has no hook
 * function of its own, such as a new task, uses that of the main thread. */
static void find_function(lua_State *L)
{
  lua_getfield(L, LUA_REGISTRYINDEX, FUNCTIONS);
  lua_insert(L, -2); // functions coroutine
  if (lua_rawget(L, -2) == LUA_TNIL) {
    lua_pop(L, 1);
    lua_rawgeti(L, LUA_REGISTRYINDEX, LUA_RIDX_MAINTHREAD);
    lua_rawget(L, -2);
  }
  lua_remove(L, -2);
}

static void pass_all(lua_State *L, lua_Debug *event)
{
  static const char *const names[] = {"call", "return", "line", "count", "tail call"};
  watchdog_check(L, event->event == LUA_HOOKCOUNT ? lua_gethookcount(L) : 1);
  lua_pushthread(L);
  find_function(L);
  if (!lua_isfunction(L, -1))
    return;
  lua_pushstring(L, names[event->event]);
  if (event->currentline >= 0)
    lua_pushinteger(L, event->currentline);
  else
    lua_pushnil(L);
  lua_call(L, 2, 0);
}

static void pass_all_but_counts(lua_State *L, lua_Debug *event)
{
  if (event->event == LUA_HOOKCOUNT)
    watchdog_check(L, STEP);
  else
    pass_all(L, event);
}

/* Returns whether the coroutine at `index` belongs to the host: the main thread or a task. */
static bool is_hosts(lua_State *L, int index)
{
  lua_rawgeti(L, LUA_REGISTRYINDEX, node_of(L)->tasks);
  lua_pushvalue(L, index);
  const bool is_task = lua_rawget(L, -2) != LUA_TNIL;
  lua_pop(L, 2);
  return is_task || lua_tothread(L, index) == node_of(L)->L;
}

struct request {
  int function; /* the stack index of the hook function */
  int mask;     /* without LUA_MASKCOUNT */
  int count;
};

/* Sets the hook of the coroutine at the top of the stack. */
static void apply(lua_State *L, struct request r)
{
  lua_State *co = lua_tothread(L, -1);
  lua_getfield(L, LUA_REGISTRYINDEX, FUNCTIONS); // coroutine functions
  lua_pushvalue(L, -2);
  lua_pushvalue(L, r.function);
  lua_rawset(L, -3);
  lua_pop(L, 1);
  if (r.count > 0)
    lua_sethook(co, pass_all, r.mask | LUA_MASKCOUNT, r.count);
  else if (r.mask != 0)
    lua_sethook(co, pass_all_but_counts, r.mask | LUA_MASKCOUNT, STEP);
  else if (is_hosts(L, lua_gettop(L)))
    lua_sethook(co, nullptr, 0, 0);
  else
    watchdog_count(co); /* restores the hook that the coroutine was created with */
}

static const char letters[] = "crl"; /* indexed by Lua's event number */

static int set_hook(lua_State *L)
{
  const bool is_named = lua_isthread(L, 1);
  struct request r = {.function = 1 + is_named};
  if (!lua_isnoneornil(L, r.function)) {
    const char *events = luaL_checkstring(L, r.function + 1);
    luaL_checktype(L, r.function, LUA_TFUNCTION);
    r.count = (int)luaL_optinteger(L, r.function + 2, 0);
    for (int i = 0; letters[i] != '\0'; i++)
      r.mask |= (strchr(events, letters[i]) != nullptr) << i;
  }
  lua_settop(L, r.function);
  if (is_named)
    lua_pushvalue(L, 1);
  else
    lua_pushthread(L);
  if (is_named || !is_hosts(L, lua_gettop(L))) {
    apply(L, r);
    return 0;
  }
  lua_rawgeti(L, LUA_REGISTRYINDEX, LUA_RIDX_MAINTHREAD); /* new tasks copy its hook */
  apply(L, r);
  lua_rawgeti(L, LUA_REGISTRYINDEX, node_of(L)->tasks);
  for (lua_pushnil(L); lua_next(L, -2) != 0;) {
    lua_pop(L, 1); // tasks coroutine
    apply(L, r);
  }
  return 0;
}

static int get_hook(lua_State *L)
{
  if (lua_isthread(L, 1))
    lua_pushvalue(L, 1);
  else
    lua_pushthread(L);
  lua_State *co = lua_tothread(L, -1);
  const lua_Hook hook = lua_gethook(co);
  if (hook != pass_all && hook != pass_all_but_counts) {
    lua_pushnil(L);
    return 1;
  }
  find_function(L);
  char events[sizeof letters] = "";
  for (int i = 0, length = 0; letters[i] != '\0'; i++)
    if (lua_gethookmask(co) & 1 << i)
      events[length++] = letters[i];
  lua_pushstring(L, events);
  lua_pushinteger(L, hook == pass_all ? lua_gethookcount(co) : 0);
  return 3;
}

void hooks_open(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"gethook", get_hook}, {"sethook", set_hook}, {nullptr, nullptr}};
  luaL_getsubtable(L, LUA_REGISTRYINDEX, FUNCTIONS);
  lua_pushliteral(L, "k");
  lua_setfield(L, -2, "__mode");
  lua_pushvalue(L, -1);
  lua_setmetatable(L, -2);
  lua_getglobal(L, "debug");
  luaL_setfuncs(L, functions, 0);
  lua_pop(L, 2);
}

/* hearsay.sweep: runs a Lua module for many numbers on several threads, each with a Lua state of
 * its own. */
#include "sim/sweep.h"

#include "bind/bind.h"
#include "script/state.h"

#include <lauxlib.h>

#include <unistd.h>

static lua_Integer field(lua_State *L, const char *name, lua_Integer least)
{
  lua_getfield(L, 1, name);
  lua_Integer value = luaL_checkinteger(L, -1);
  if (value < least)
    luaL_error(L, "%s: expected at least %d", name, (int)least);
  lua_pop(L, 1);
  return value;
}

/*** Runs a module for the numbers first .. first + count - 1.
 * @tparam table options
 *   - module: name of a module that is a function; it is given `argument` and returns a function
 *     from a number to a string, which each thread calls
 *   - argument: string
 *   - first, count, threads: integers
 * @tparam function take called here, in the order of the numbers, with a number and its string;
 *   when it returns true the sweep ends. Raises what a module or `take` raises */
static int run(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  lua_settop(L, 2);
  struct sweep s = {.root = state_data(L)->root, .open_modules = bind_all_modules};
  s.first = (uint64_t)field(L, "first", 0);
  s.count = (uint64_t)field(L, "count", 0);
  s.threads = (int)field(L, "threads", 1);
  lua_getfield(L, 1, "module"); // options take module
  s.module = luaL_checkstring(L, -1);
  lua_getfield(L, 1, "argument"); // options take module argument
  s.argument = bind_check_slice(L, lua_gettop(L));
  luaL_checkstack(L, 8, NULL);
  lua_pushvalue(L, 2);
  return sweep_run(&s, L) == 0 ? 0 : lua_error(L);
}

/*** How many processors there are. */
static int processors(lua_State *L)
{
  long count = sysconf(_SC_NPROCESSORS_ONLN);
  lua_pushinteger(L, count < 1 ? 1 : count);
  return 1;
}

int bind_sweep(lua_State *L)
{
  static const luaL_Reg functions[] = {{"processors", processors}, {"run", run}, {NULL, NULL}};
  luaL_newlib(L, functions);
  return 1;
}

/* The sandbox changes the library tables themselves, so a script has no way around it. */
#include "script/sandbox.h"

#include "script/lazy.h"
#include "script/require.h"
#include "script/shared.h"
#include "script/wrap.h"

#include <lauxlib.h>

#include <string.h>

#define NO_CLOCK "use node.now() for time"
#define NO_FILES "a sandboxed script has no files; "

/* What to do in place of a forbidden function. The first entry that begins its name counts. */
static const struct {
  const char *name, *advice;
} advices[] = {
  {"math.randomseed", "the host seeds math.random; in the simulator: --seed. For a graph that all "
                      "nodes share, use the `random` of function(ids, random)"},
  {"os.setlocale", "numbers on the wire must not depend on it"},
  {"os.getenv", "pass settings as arguments, and read them with node.parameters"},
  {"os.exit", "a node runs until it is killed; raise an error to fail one request"},
  {"os.execute", "there are no processes; node.sleep waits"},
  {"os.clock", NO_CLOCK},
  {"os.date", NO_CLOCK},
  {"os.difftime", NO_CLOCK},
  {"os.time", NO_CLOCK},
  {"io.popen", "there are no processes"},
  {"io.read", "the host reads standard input; node.on handles its messages"},
  {"io.write", NO_FILES "node.log and io.stderr write diagnostics"},
  {"io.flush", "the host flushes messages and diagnostics"},
  {"debug.", "it could take away a limit; --real-time runs the script without the sandbox"},
  {"dofile", NO_FILES "require loads a module beside it"},
  {"loadfile", NO_FILES "require loads a module beside it"},
  {"package.loadlib", "a sandboxed script loads no C modules; see --no-sandbox"},
  {"package.searchpath", NO_FILES "pcall(require, name) tests for a module"},
  {"", NO_FILES "node.log writes diagnostics, and hearsay.log stores data"},
};

static int unavailable(lua_State *L)
{
  const char *name = lua_tostring(L, lua_upvalueindex(1));
  size_t i = 0;
  while (strncmp(name, advices[i].name, strlen(advices[i].name)) != 0)
    i++;
  return luaL_error(L, "%s is not available to a script here: %s", name, advices[i].advice);
}

/* Replaces a field of the library at the top by a function that raises and says why. */
static void forbid(lua_State *L, const char *library, const char *field)
{
  lua_pushfstring(L, "%s%s%s", library, *library == '\0' ? "" : ".", field); // library name
  lua_pushcclosure(L, unavailable, 1);                                       // library function
  lua_setfield(L, -2, field);
}

/* Forbids all fields of a library, with up to two exceptions. */
static void forbid_all(lua_State *L, const char *library, const char *but, const char *and_but)
{
  lua_getglobal(L, library); // library
  for (lua_pushnil(L); lua_next(L, -2) != 0;) {
    const char *field = lua_tostring(L, -2); // library field value
    int is_function = lua_isfunction(L, -1);
    lua_pop(L, 1); // library field
    if (strcmp(field, but) == 0 || strcmp(field, and_but) == 0)
      continue;
    lua_pushvalue(L, -2); // library field library
    if (is_function) {
      forbid(L, library, field);
    } else {
      lua_pushnil(L);
      lua_setfield(L, -2, field);
    }
    lua_pop(L, 1); // library field
  }
  lua_pop(L, 1);
}

void sandbox_remove_surprises(lua_State *L)
{
  lua_getglobal(L, "math");          // math
  lua_getfield(L, -1, "randomseed"); // math randomseed
  lua_setfield(L, LUA_REGISTRYINDEX, "math.randomseed");
  forbid(L, "math", "randomseed");
  lua_getglobal(L, "os"); // math os
  forbid(L, "os", "setlocale");
  lua_pop(L, 2);
}

/* __index of io. Few scripts use io.stderr, so it loads at its first use. */
static int get_stream(lua_State *L)
{
  if (lua_type(L, 2) != LUA_TSTRING || strcmp(lua_tostring(L, 2), "stderr") != 0)
    return 0;
  require_push(L, "hearsay.internal.stderr");
  return 1;
}

/* io.type, which libraries such as luassert call while they load. The only file is io.stderr. */
static int get_file_type(lua_State *L)
{
  luaL_checkany(L, 1);
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_LOADED_TABLE); // value loaded
  if (lua_getfield(L, -1, "hearsay.internal.stderr") == LUA_TTABLE && lua_rawequal(L, 1, -1))
    lua_pushliteral(L, "file");
  else
    lua_pushnil(L);
  return 1;
}

static int load_text(lua_State *L)
{
  const char *mode = luaL_optstring(L, 3, "t");
  if (lua_gettop(L) < 3)
    lua_settop(L, 3);
  lua_pushstring(L, strchr(mode, 't') != nullptr ? "t" : "");
  lua_replace(L, 3);
  return wrap_call_original(L);
}

static int set_metatable(lua_State *L)
{
  if (lua_istable(L, 2)) {
    lua_pushliteral(L, "__gc");
    if (lua_rawget(L, 2) != LUA_TNIL)
      return luaL_error(
        L, "a finalizer (__gc) is not available to a script here: nothing could end it");
    lua_pop(L, 1);
  }
  lazy_release(L);
  return wrap_call_original(L);
}

/* Hides the metatable with which hearsay.internal.watch watches a table for typos. */
static int get_metatable(lua_State *L)
{
  if (lua_istable(L, 1) && luaL_getmetafield(L, 1, "__hearsay_watch") != LUA_TNIL) {
    lua_pushnil(L);
    return 1;
  }
  shared_fill(L, 1);
  return wrap_call_original(L);
}

/* Hides `func`. The host's functions are on the stack too, and they trust their arguments. */
static int get_info(lua_State *L)
{
  int count = wrap_call_original(L);
  if (lua_istable(L, -1)) {
    lua_pushnil(L);
    lua_setfield(L, -2, "func");
  }
  return count;
}

/* Restricts require to preloaded modules and require_search. */
static void close_require(lua_State *L)
{
  lua_getglobal(L, "package"); // package
  lua_pushliteral(L, "lua/?.lua;lua/?/init.lua");
  lua_setfield(L, -2, "path");
  lua_pushliteral(L, "");
  lua_setfield(L, -2, "cpath");
  forbid(L, "package", "loadlib");
  forbid(L, "package", "searchpath");
  lua_getfield(L, -1, "searchers"); // package searchers
  lua_pushcfunction(L, require_search);
  lua_rawseti(L, -2, 2);
  for (int i = 3; i <= 4; i++) {
    lua_pushnil(L);
    lua_rawseti(L, -2, i);
  }
  lua_pop(L, 2);
}

/* Libraries such as dkjson and luassert prefer debug's functions for metatables. They get the plain
 * ones, which respect __metatable and refuse finalizers. */
static void allow_metatables(lua_State *L)
{
  lua_getglobal(L, "debug"); // debug
  lua_getglobal(L, "getmetatable");
  lua_setfield(L, -2, "getmetatable");
  lua_getglobal(L, "setmetatable");
  lua_setfield(L, -2, "setmetatable");
  lua_pop(L, 1);
}

static void allow_stderr(lua_State *L)
{
  lua_getglobal(L, "io"); // io
  lua_pushcfunction(L, get_file_type);
  lua_setfield(L, -2, "type");
  lua_createtable(L, 0, 1); // io metatable
  lua_pushcfunction(L, get_stream);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, -2);
  lua_pop(L, 1);
}

void sandbox_close(lua_State *L)
{
  forbid_all(L, "os", "", "");
  forbid_all(L, "io", "", "");
  forbid_all(L, "debug", "getinfo", "traceback");
  lua_pushglobaltable(L); // globals
  forbid(L, "", "dofile");
  forbid(L, "", "loadfile");
  lua_pop(L, 1);
  wrap_function(L, "_G", "load", load_text);
  wrap_function(L, "debug", "getinfo", get_info);
  wrap_function(L, "_G", "setmetatable", set_metatable);
  wrap_function(L, "_G", "getmetatable", get_metatable);
  allow_metatables(L);
  allow_stderr(L);
  close_require(L);
}

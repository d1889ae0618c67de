#include "script/globals.h"

#include <lauxlib.h>

#include <string.h>

#define FILES "hearsay.guarded" /* in the registry: a set of paths */

/* Returns whether the registry's table of the name `table` has the key `key`. */
static bool has(lua_State *L, const char *table, const char *key)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, table);
  const bool is_there = lua_getfield(L, -1, key) != LUA_TNIL;
  lua_pop(L, 2);
  return is_there;
}

/* Returns whether `require` has loaded the file `path` under the module name that its path within
 * `folder` gives. A LuaRocks tree may be below that folder too, but its modules are loaded under
 * shorter names, so they do not match. */
static bool is_module_of(lua_State *L, const char *folder, const char *path)
{
  static const char *const ends[] = {".lua", "/init.lua"};
  const size_t start = strlen(folder) + 1, length = strlen(path);
  if (length < start || strncmp(path, folder, start - 1) != 0 || path[start - 1] != '/')
    return false;
  bool is_loaded = false;
  for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
    const size_t end = strlen(ends[i]);
    if (length < start + end || strcmp(path + length - end, ends[i]) != 0)
      continue;
    const char *place = lua_pushlstring(L, path + start, length - start - end);
    is_loaded |= has(L, LUA_LOADED_TABLE, luaL_gsub(L, place, "/", "."));
    lua_pop(L, 2);
  }
  return is_loaded;
}

/* Returns whether the caller of the running metamethod is the user's own code. The metamethod's
 * upvalue is the script's folder. */
static bool is_guarded(lua_State *L)
{
  lua_Debug caller;
  if (!lua_getstack(L, 1, &caller) || !lua_getinfo(L, "S", &caller) || caller.source[0] != '@')
    return false;
  const char *path = caller.source + 1;
  return has(L, FILES, path) || is_module_of(L, lua_tostring(L, lua_upvalueindex(1)), path) ||
         is_module_of(L, ".", path);
}

/* Returns whether the key at stack index 2 names a global of an older Lua or of LuaJIT. Portable
 * code tests for those globals, and defines them. */
static bool is_of_other_lua(lua_State *L)
{
  static const char *const names[] = {"bit",        "bit32",  "gcinfo",   "getfenv", "jit",
                                      "loadstring", "module", "newproxy", "setfenv", "unpack"};
  for (size_t i = 0; lua_type(L, 2) == LUA_TSTRING && i < sizeof names / sizeof *names; i++)
    if (strcmp(lua_tostring(L, 2), names[i]) == 0)
      return true;
  return false;
}

static int get(lua_State *L)
{
  if (is_of_other_lua(L) || !is_guarded(L))
    return 0;
  return luaL_error(L, "undeclared global '%s'", luaL_tolstring(L, 2, nullptr));
}

static int set(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  lua_settop(L, 3);
  if (!is_of_other_lua(L) && is_guarded(L)) {
    const char *name = luaL_tolstring(L, 2, nullptr);
    return luaL_error(L, "assignment to undeclared global '%s' (write: local %s)", name, name);
  }
  lua_rawset(L, 1);
  return 0;
}

void globals_guard(lua_State *L, const char *folder)
{
  static const luaL_Reg guards[] = {{"__index", get}, {"__newindex", set}, {nullptr, nullptr}};
  lua_pushglobaltable(L);      // globals
  luaL_newlibtable(L, guards); // globals metatable
  lua_pushstring(L, folder);
  luaL_setfuncs(L, guards, 1);
  lua_setmetatable(L, -2);
  lua_pop(L, 1);
}

void globals_guard_file(lua_State *L, const char *path)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, FILES);
  lua_pushboolean(L, 1);
  lua_setfield(L, -2, path);
  lua_pop(L, 1);
}

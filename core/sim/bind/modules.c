#include "sim/bind/modules.h"

#include <string.h>

static const luaL_Reg modules[] = {
  {"hearsay.editor", bind_editor},   {"hearsay.images", bind_images},
  {"hearsay.inputs", bind_inputs},   {"hearsay.journal", bind_journal},
  {"hearsay.machine", bind_machine}, {"hearsay.tracer", bind_tracer},
  {"hearsay.world", bind_world},     {NULL, NULL}};

/* The last searcher that `require` tries. It finds the simulator's modules under the names that
 * they had in earlier releases. */
static int search_old_names(lua_State *L)
{
  const char *name = luaL_checkstring(L, 1);
  if (strncmp(name, "sim.", 4) != 0 || strcmp(name, "sim.compat") == 0)
    return 0;
  state_require(L, "sim.compat"); // name searcher
  lua_pushvalue(L, 1);
  lua_call(L, 1, 1);
  return 1;
}

static void add_searcher(lua_State *L, lua_CFunction searcher)
{
  lua_getglobal(L, "package");      // package
  lua_getfield(L, -1, "searchers"); // package searchers
  lua_pushcfunction(L, searcher);
  lua_rawseti(L, -2, luaL_len(L, -2) + 1);
  lua_pop(L, 2);
}

void bind_all_modules(lua_State *L)
{
  bind_modules(L);
  if (state_data(L)->owner != NULL)
    return;
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_PRELOAD_TABLE);
  luaL_setfuncs(L, modules, 0);
  lua_pop(L, 1);
  add_searcher(L, search_old_names);
}

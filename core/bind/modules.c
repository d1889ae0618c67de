#include "bind/bind.h"

#include <string.h>

/* From lua-cjson. */
int luaopen_cjson(lua_State *L);
int luaopen_cjson_safe(lua_State *L);

static const luaL_Reg for_all[] = {
#ifndef HEARSAY_NO_CJSON
  {"cjson", luaopen_cjson},
  {"cjson.safe", luaopen_cjson_safe},
#endif
  {"hearsay.core", bind_core},
  {"hearsay.ids", bind_ids},
  {"hearsay.json", bind_json},
  {"hearsay.log", bind_log},
  {"hearsay.seen", bind_seen},
  {"hearsay.backlog", bind_backlog},
  {NULL, NULL}};

static const luaL_Reg for_bench[] = {
  {"hearsay.bundle", bind_bundle},   {"hearsay.command_line", bind_command_line},
  {"hearsay.editor", bind_editor},   {"hearsay.images", bind_images},
  {"hearsay.machine", bind_machine}, {"hearsay.random", bind_random},
  {"hearsay.world", bind_world},     {NULL, NULL}};

/* The last searcher of require: modules of the simulator by their names in earlier releases. */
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

void bind_modules(lua_State *L)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_PRELOAD_TABLE);
  luaL_setfuncs(L, for_all, 0);
  if (state_data(L)->owner == NULL) {
    luaL_setfuncs(L, for_bench, 0);
    add_searcher(L, search_old_names);
  }
  lua_pop(L, 1);
}

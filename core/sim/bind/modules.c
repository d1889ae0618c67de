#include "sim/bind/modules.h"

#include "node/node_data.h"
#include "sim/bind/surplus.h"

static const luaL_Reg modules[] = {
  {"hearsay.editor", bind_editor},   {"hearsay.edn", bind_edn},
  {"hearsay.folders", bind_folders}, {"hearsay.graph_figures", bind_graph_figures},
  {"hearsay.images", bind_images},   {"hearsay.inputs", bind_inputs},
  {"hearsay.journal", bind_journal}, {"hearsay.machine", bind_machine},
  {"hearsay.stored", bind_stored},   {"hearsay.tracer", bind_tracer},
  {"hearsay.world", bind_world},     {nullptr, nullptr}};

void bind_all_modules(lua_State *L)
{
  bind_modules(L);
  const struct node *node = state_data(L)->owner;
  if (node == nullptr || node_is_checked(node))
    surplus_open(L);
  if (node != nullptr)
    return;
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_PRELOAD_TABLE);
  luaL_setfuncs(L, modules, 0);
  lua_pop(L, 1);
}

#include "node/inspect/contents.h"

#include "node/inspect/snapshot.h"

#include <lauxlib.h>

enum { MAX_BYTES = 1000, MAX_FIELDS = 100 };

int contents_replace(lua_State *L, int index)
{
  if (!lua_istable(L, index) && lua_type(L, index) != LUA_TUSERDATA)
    return 0;
  index = lua_absindex(L, index);
  luaL_checkstack(L, SNAPSHOT_SLOTS + 1, nullptr);
  if (lua_istable(L, index) && luaL_getmetafield(L, index, "__tostring") != LUA_TNIL) {
    lua_pop(L, 1);
    return 0;
  }
  struct snapshot_context context;
  struct snapshot copy = {};
  struct bytes *text = &state_data(L)->text;
  lua_pushvalue(L, index);
  const bool has_context = snapshot_context_init(&context, node_of(L), L) == 0;
  context.calls_tostring = true;
  const bool is_copied = has_context && snapshot_take(&copy, &context, L) == 0;
  text->length = 0; /* only now, since a __tostring may use this buffer too */
  const bool is_shown = is_copied && snapshot_root(&copy)->value.type >= SNAPSHOT_TABLE &&
                        snapshot_print_root(&copy, MAX_BYTES, MAX_FIELDS, text) == 0;
  lua_pop(L, 1);
  snapshot_free(&copy);
  snapshot_context_free(&context);
  if (is_shown) {
    lua_pushlstring(L, text->data, text->length);
    lua_replace(L, index);
  }
  return is_shown;
}

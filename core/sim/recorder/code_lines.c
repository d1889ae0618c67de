#include "sim/recorder/code_lines.h"

#include "base/hash.h"

#include <lauxlib.h>

static int append(lua_State *L, const void *data, size_t length, void *to)
{
  (void)L;
  return bytes_append(to, data, length);
}

/* A Lua C function. Argument 1 is a Lua function, and argument 2 is the struct bytes to which that
 * function's executable lines are appended. */
static int write_lines(lua_State *L)
{
  struct bytes *to = lua_touserdata(L, 2);
  lua_Debug function;
  lua_pushvalue(L, 1);
  (void)lua_getinfo(L, ">SL", &function); // lines
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1))
    (void)bytes_format(to, "%d %s\n", (int)lua_tointeger(L, -2), function.source + 1);
  return 0;
}

/* lua_getinfo returns the lines in a new table, and we must not allocate in the node's state. So we
 * load a copy of the function into a temporary state, and ask there. */
void code_lines_add(struct code_lines *c, lua_State *L, const lua_Debug *function)
{
  const uint64_t extent =
    (uint64_t)function->linedefined << 32 | (uint64_t)function->lastlinedefined;
  const uint64_t key = hash_bytes(function->source, function->srclen, extent);
  if (map_get(&c->functions, key) != nullptr || map_set(&c->functions, key, c) != 0)
    return;
  struct bytes copy = {};
  lua_State *other = lua_dump(L, append, &copy, 0) == 0 ? luaL_newstate() : nullptr;
  if (other != nullptr) {
    lua_pushcfunction(other, write_lines);
    if (luaL_loadbufferx(other, copy.data, copy.length, "copy", "b") == LUA_OK) {
      lua_pushlightuserdata(other, &c->text);
      (void)lua_pcall(other, 2, 0, 0);
    }
    lua_close(other);
  }
  bytes_free(&copy);
}

void code_lines_free(struct code_lines *c)
{
  bytes_free(&c->text);
  map_free(&c->functions);
}

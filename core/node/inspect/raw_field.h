/*
 * raw_field.h - reads a field of a table without changing the Lua state.
 */
#ifndef HEARSAY_NODE_INSPECT_RAW_FIELD_H
#define HEARSAY_NODE_INSPECT_RAW_FIELD_H

#include <lua.h>

#include <string.h>

/* As lua_getfield on the table at the top, but it calls no metamethod and creates no string. */
static inline int raw_field_push(lua_State *L, const char *name)
{
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1))
    if (lua_type(L, -2) == LUA_TSTRING && strcmp(lua_tostring(L, -2), name) == 0) {
      lua_remove(L, -2);
      return lua_type(L, -1);
    }
  lua_pushnil(L);
  return LUA_TNIL;
}

#endif

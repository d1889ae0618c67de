/* digest.c - the module hearsay.digest: hashes of strings, for the library. */
#include "base/hash.h"
#include "bind/bind.h"

/* bytes(text): an integer. */
static int of_bytes(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  lua_pushinteger(L, (lua_Integer)hash_bytes(text.data, text.length, 0));
  return 1;
}

int bind_digest(lua_State *L)
{
  static const luaL_Reg functions[] = {{"bytes", of_bytes}, {NULL, NULL}};
  luaL_newlib(L, functions);
  return 1;
}

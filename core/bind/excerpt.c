/* hearsay.excerpt: the module is one function, which applies excerpt_of_text to the text of an
 * error. */
#include "script/excerpt.h"

#include "bind/bind.h"

static int of_text(lua_State *L)
{
  struct error lines;
  excerpt_of_text(luaL_checkstring(L, 1), &lines);
  lua_pushstring(L, lines.text);
  return 1;
}

int bind_excerpt(lua_State *L)
{
  lua_pushcfunction(L, of_text);
  return 1;
}

/* slips.h - explains errors that come from common slips: a dot in place of a colon, a colon in
 * place of a dot, and names that a script does not have here.
 *
 * It looks at the stack only after an error, so correct calls cost nothing. It only adds words to
 * an error that is a string, and none to one that the user's code has raised on purpose. */
#ifndef HEARSAY_SCRIPT_SLIPS_H
#define HEARSAY_SCRIPT_SLIPS_H

#include <lua.h>

/* A message handler for lua_pcall. If the error at the top of the stack comes from a slip, replaces
 * it by a text with the user's line, the fix, and the original error. Returns 1. Raises on out of
 * memory. */
int slips_explain(lua_State *L);

/* Whether the function at the top is in Lua, and not the library's. Needs one free slot. */
int slips_is_users_function(lua_State *L);

/* For a method in C: as luaL_checkudata of argument 1, but the error explains a missing colon. */
void *slips_check_self(lua_State *L, const char *type);

#endif

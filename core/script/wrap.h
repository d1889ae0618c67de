/* wrap.h - replaces functions of Lua's standard libraries by wrappers. */
#ifndef HEARSAY_SCRIPT_WRAP_H
#define HEARSAY_SCRIPT_WRAP_H

#include <lua.h>

/* Replaces the function `name` of a library by the wrapper `function`. `library` is the name of a
 * global table, or "_G". The wrapper can run the original in its own frame with wrap_call_original.
 * So error messages stay the same, and the script cannot reach the original. Raises. */
void wrap_function(lua_State *L, const char *library, const char *name, lua_CFunction function);
int wrap_call_original(lua_State *L);

#endif

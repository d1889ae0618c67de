/*
 * slips.h - explains errors that come from common mistakes ("slips"): a dot in place of a colon, a
 * colon in place of a dot, and names that do not exist in this Lua or in the sandbox.
 *
 * The module looks at the stack only after an error, so correct calls cost nothing. It adds an
 * explanation only if the error is a string, and never if the user's code has raised the error on
 * purpose.
 */
#ifndef HEARSAY_SCRIPT_SLIPS_H
#define HEARSAY_SCRIPT_SLIPS_H

#include <lua.h>

/* A message handler for lua_pcall. If the error at the top of the stack comes from a slip, replaces
 * it by a text with the user's line, the fix, and the original error. Returns 1. Raises on out of
 * memory. */
int slips_explain(lua_State *L);

/* For a message handler: whether the user's code has raised the error itself, by calling `error`. */
bool slips_is_deliberate(lua_State *L);

/* Returns whether the function at the top of the stack is a Lua function from outside the library.
 * It needs one free stack slot. */
int slips_is_users_function(lua_State *L);

/* Checks argument 1 of a method that is written in C, as luaL_checkudata does. If the caller has
 * used a dot in place of a colon, the error says so. */
void *slips_check_self(lua_State *L, const char *type);

#endif

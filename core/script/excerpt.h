/* excerpt.h - quotes the line of a script's error, with advice for habits from other languages:
 *
 *     > mine.lua:3 | if a != b then
 *     > Lua writes != as ~=
 *
 * An excerpt is for the log and the screen, and never part of a reply. Making one allocates nothing
 * in the state. Only files whose names end in .lua are read. */
#ifndef HEARSAY_SCRIPT_EXCERPT_H
#define HEARSAY_SCRIPT_EXCERPT_H

#include "base/error.h"

#include <lua.h>

/* Finds the call of the user's code whose file and line begin the text `error`, or else the user's
 * innermost call. Returns 1, or 0 if the stack has no call of the user's code. */
int excerpt_find_call(lua_State *L, const char *error, lua_Debug *call);

/* Quotes the current line of `call`. Like the functions below, it fills `to` with lines that each
 * begin with a newline and a tab, or with an empty text if there is nothing to quote. */
void excerpt_of_call(const lua_Debug *call, const char *error, struct error *to);

/* Quotes the source line that the text of an error names. Use it when the error's stack is gone. */
void excerpt_of_text(const char *error, struct error *to);

/* Quotes the source line of an error in the script's main part, which may be a syntax error. Call
 * it from the message handler. */
void excerpt_of_load(lua_State *L, const char *error, struct error *to);

#endif

/*
 * globals.h - makes the use of an undeclared global an error in the user's own code.
 *
 * The user's own code is the script, the files that it names, and the modules beside it once they
 * are loaded. Modules are not checked while they load, because a third-party library may be copied
 * beside the script, and libraries test for globals and define globals, mostly as they load.
 * `setmetatable(_G, nil)` turns the check off.
 */
#ifndef HEARSAY_SCRIPT_GLOBALS_H
#define HEARSAY_SCRIPT_GLOBALS_H

#include <lua.h>

/* Turns the check on. It covers the loaded modules of `folder` and of the working folder.
 * Raises. */
void globals_guard(lua_State *L, const char *folder);

/* Makes the check cover the file `path`, even while that file loads. Raises. */
void globals_guard_file(lua_State *L, const char *path);

#endif

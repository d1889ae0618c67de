/* globals.h - makes an undeclared global an error in the user's own code.
 *
 * That is the script, the files that it names, and the modules beside it once they are loaded.
 * Libraries test for globals and define some, mostly as they load, and one may be copied beside the
 * script. `setmetatable(_G, nil)` turns the check off. */
#ifndef HEARSAY_SCRIPT_GLOBALS_H
#define HEARSAY_SCRIPT_GLOBALS_H

#include <lua.h>

/* Starts the check, for the modules of a folder. Raises. */
void globals_guard(lua_State *L, const char *folder);

/* Makes the check cover a whole file. Raises. */
void globals_guard_file(lua_State *L, const char *path);

#endif

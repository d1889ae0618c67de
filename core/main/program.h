/* program.h - the main function of a program that is written in Lua. */
#ifndef HEARSAY_MAIN_PROGRAM_H
#define HEARSAY_MAIN_PROGRAM_H

#include <lua.h>

/* Calls the function that a Lua module returns with the arguments of this program. Returns its
 * exit status, 0 when it has none, or 255 after an error, which standard error shows. */
int program_call(lua_State *L, const char *module, int argc, char **argv);

/* The same in a new state. `open_modules` makes the C modules known to require. */
int program_run(const char *module, int argc, char **argv, void (*open_modules)(lua_State *L));

#endif

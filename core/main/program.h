/* program.h - the main function of a program that is written in Lua. */
#ifndef HEARSAY_MAIN_PROGRAM_H
#define HEARSAY_MAIN_PROGRAM_H

#include <lua.h>

/* Requires a module, which is a function, and calls it with the program's arguments. Returns its
 * result as the exit status, or 0 for nil. Prints an error to stderr, and then returns 255. */
int program_call(lua_State *L, const char *module, int argc, char **argv);

/* The same in a new state. `open_modules` makes the C modules known to require. */
int program_run(const char *module, int argc, char **argv, void (*open_modules)(lua_State *L));

#endif

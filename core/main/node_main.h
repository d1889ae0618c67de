/* node_main.h - the main function of ./node and of `hearsay node`. */
#ifndef HEARSAY_MAIN_NODE_MAIN_H
#define HEARSAY_MAIN_NODE_MAIN_H

#include <lua.h>

/* Runs the program, and returns its exit status. `open_modules` registers the C modules, as
 * bind_modules does. */
int node_main(int argc, char **argv, void (*open_modules)(lua_State *L));

#endif

/* pins.h - removes the sources of randomness for which Lua has no option. */
#ifndef HEARSAY_SCRIPT_PINS_H
#define HEARSAY_SCRIPT_PINS_H

#include <lua.h>

/* As lua_newstate, with a seed for the string hashes. */
lua_State *pins_new_state(lua_Alloc allocate, void *ctx, unsigned hash_seed);

/* Whether the last new state of this thread got its seed. That needs a linker with --wrap. Without
 * one, the order of pairs() differs from run to run. */
int pins_hold(void);

#endif

/* pins.h - makes a lua_State repeat itself, where Lua has no option for that. */
#ifndef HEARSAY_SCRIPT_PINS_H
#define HEARSAY_SCRIPT_PINS_H

#include <lua.h>

/* As lua_newstate, with a seed for the string hashes. */
lua_State *pins_new_state(lua_Alloc allocate, void *ctx, unsigned hash_seed);

/* Whether the seed of string hashes is really the caller's. A linker without --wrap cannot pin it,
 * and then the order of pairs() differs from run to run. */
int pins_hold(void);

#endif

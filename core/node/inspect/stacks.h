/* stacks.h - describes the calls and the values on a task's stack for a person.
 *
 * This runs no Lua code and makes no Lua object, so the node goes on as if nobody had looked. */
#ifndef HEARSAY_NODE_INSPECT_STACKS_H
#define HEARSAY_NODE_INSPECT_STACKS_H

#include "node/node_data.h"

/* The level of the first call on a stack. O(depth log depth), since lua_getstack walks it. */
int stacks_outermost_level(lua_State *co);

/* These append text. They return 0, or -1 on out of memory. */

/* The value at the top of the stack, on one line. Large tables are cut. */
int stacks_value(lua_State *L, struct bytes *to);

/* A line for each of the innermost calls of Lua functions, without variables. */
int stacks_calls(lua_State *co, const char *indent, struct bytes *to);

/* One such line. `frame` is from lua_getinfo with "Sln". */
int stacks_call(const char *indent, const lua_Debug *frame, struct bytes *to);

#endif

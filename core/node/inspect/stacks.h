/* stacks.h - describes the calls and the values on a task's stack for a person.
 *
 * This runs no Lua code and creates no Lua object, so it does not affect the node's behaviour. */
#ifndef HEARSAY_NODE_INSPECT_STACKS_H
#define HEARSAY_NODE_INSPECT_STACKS_H

#include "node/node_data.h"

/* Returns the level of the outermost call on a stack. O(depth log depth), since each lua_getstack
 * walks the stack. */
int stacks_outermost_level(lua_State *co);

/* The functions below append text to `to`. They return 0, or -1 on out of memory. */

/* Appends the value at the top of the stack, on one line. Large tables are truncated. */
int stacks_value(lua_State *L, struct bytes *to);

/* Appends a line for each of the innermost calls of Lua functions, without their variables. */
int stacks_calls(lua_State *co, const char *indent, struct bytes *to);

/* Appends the line for one call. `frame` must come from lua_getinfo with "Sln". */
int stacks_call(const char *indent, const lua_Debug *frame, struct bytes *to);

#endif

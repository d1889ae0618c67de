/* hooks.h - debug.sethook and debug.gethook for a node without a sandbox.
 *
 * Lua keeps a hook for each coroutine, and a script cannot know those of its tasks. So the main part
 * and all tasks share one hook. A call that names a coroutine, or comes from one that the script
 * made, is about that one alone. The watchdog runs inside each hook. */
#ifndef HEARSAY_NODE_HOOKS_H
#define HEARSAY_NODE_HOOKS_H

#include <lua.h>

/* Replaces the two functions. Call it after task_open. Raises. */
void hooks_open(lua_State *L);

#endif

/* hooks.h - debug.sethook and debug.gethook for a node without a sandbox.
 *
 * Lua keeps a separate hook for each coroutine, but a script cannot get at the coroutines that run
 * its tasks. So the main thread and all tasks share one hook. A call that names a coroutine, or
 * that is made from a coroutine that the script has created, affects only that coroutine. Our hooks
 * also run the watchdog's check. */
#ifndef HEARSAY_NODE_TASKS_HOOKS_H
#define HEARSAY_NODE_TASKS_HOOKS_H

#include <lua.h>

/* Replaces debug.sethook and debug.gethook. Call it after task_open. Raises. */
void hooks_open(lua_State *L);

#endif

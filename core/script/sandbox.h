/* sandbox.h - isolates a script, in the simulator and with ./node --sandbox. The script has no
 * files except those of log.open, no processes, no clocks except node.now() and node.wall_time(), no
 * C modules and no precompiled code. It has no finalizers either, since the watchdog cannot stop
 * them. It can require the library and the modules in its own folder, and load a policy from the
 * working folder. In the simulator it can also require installed Lua modules. */
#ifndef HEARSAY_SCRIPT_SANDBOX_H
#define HEARSAY_SCRIPT_SANDBOX_H

#include <lua.h>

/* Sandboxes a state whose libraries are open. Raises. */
void sandbox_close(lua_State *L);

/* Forbids math.randomseed and os.setlocale. This applies to every node, sandboxed or not.
 * The registry keeps the original under "math.randomseed", for a process that runs specs.
 * Raises. */
void sandbox_remove_surprises(lua_State *L);

#endif

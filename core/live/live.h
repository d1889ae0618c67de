/* live.h - the C modules of ./live that Lua can require. */
#ifndef HEARSAY_LIVE_LIVE_H
#define HEARSAY_LIVE_LIVE_H

#include "sim/members/process.h"

#include <lua.h>

#define PROCESS_TYPE "live.process" /* begins with a struct process (sim/members/process.h) */

int bind_live(lua_State *L); /* live.core */

/* These add their functions to the table at the top. */
void bind_files(lua_State *L);
void bind_os(lua_State *L);
void bind_processes(lua_State *L);

/* Queues JSON for the input of a PROCESS_TYPE, as one line. Returns 0, or -1 on out of memory. */
[[nodiscard]] int processes_feed(struct process *p, struct slice text);

/* Whether the output of a PROCESS_TYPE continues a line that is too long to buffer. */
bool processes_is_skipping(const struct process *p);

/* Keeps SIGUSR1 from ending this process, and notes it for live.core.signals. */
void os_catch_usr1(void);

/* Makes the type of connections. Pushes the function that opens one. */
void bind_connection(lua_State *L);

#endif

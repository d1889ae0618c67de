/* live.h - the C modules of ./live that Lua can require. */
#ifndef HEARSAY_LIVE_LIVE_H
#define HEARSAY_LIVE_LIVE_H

#include <lua.h>

int bind_live(lua_State *L); /* live.core */

/* These add their functions to the table at the top. */
void bind_base64(lua_State *L);
void bind_files(lua_State *L);
void bind_os(lua_State *L);
void bind_processes(lua_State *L);

/* Keeps SIGUSR1 from ending this process, and notes it for live.core.signals. */
void os_catch_usr1(void);

#endif

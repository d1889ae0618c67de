/* frames.h - looks at the call stack of a coroutine. Nothing here allocates or changes the state. */
#ifndef HEARSAY_SCRIPT_FRAMES_H
#define HEARSAY_SCRIPT_FRAMES_H

#include <lua.h>

/* The innermost line of Lua. Its `currentline` is -1 if there is none. */
lua_Debug frames_line(lua_State *L);

/* The innermost line outside the library; or frames_line if only the library runs. */
lua_Debug frames_script_line(lua_State *L);

/* Whether a function is from a file of the user. `info` is from lua_getinfo with "S". */
int frames_is_scripts(const lua_Debug *info);

/* Finds the innermost call of such a function from `level` on, with "Sl". Returns 0 without one. */
int frames_find_script(lua_State *L, int level, lua_Debug *frame);

/* The same, but returns the level of that call, or -1. */
int frames_script_level(lua_State *L, int level, lua_Debug *frame);

/* Whether at least `count` calls are under way, from 1. O(count). */
int frames_at_least(lua_State *L, int count);

/* The number of calls that are under way. */
int frames_count(lua_State *L);

#endif

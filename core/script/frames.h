/* frames.h - inspects the call stack of a coroutine. No function here allocates memory or changes
 * the Lua state. */
#ifndef HEARSAY_SCRIPT_FRAMES_H
#define HEARSAY_SCRIPT_FRAMES_H

#include <lua.h>

/* Returns the innermost call of a Lua function, with its current line. `currentline` is -1 if there
 * is no such call. */
lua_Debug frames_line(lua_State *L);

/* Returns the innermost call of a Lua function outside the library. If there is no such call, it
 * returns the result of frames_line. */
lua_Debug frames_script_line(lua_State *L);

/* Returns whether a function is defined in one of the user's files. `info` must come from
 * lua_getinfo with "S". */
bool frames_is_scripts(const lua_Debug *info);

/* Finds the innermost call of a function from the user's files, searching outwards from `level`,
 * and fills `frame` as lua_getinfo does with "Sl". Returns 1, or 0 if there is no such call. */
int frames_find_script(lua_State *L, int level, lua_Debug *frame);

/* Searches as frames_find_script does, but returns the level of the call, or -1 if there is
 * none. */
[[nodiscard]] int frames_script_level(lua_State *L, int level, lua_Debug *frame);

/* Returns whether the stack has at least `count` calls. `count` must be at least 1. O(count). */
bool frames_at_least(lua_State *L, int count);

/* Returns the number of calls on the stack. */
int frames_count(lua_State *L);

#endif

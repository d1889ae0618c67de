/* log.h - the methods and metamethods of log.c and log_keep.c, which log_open.c registers. */
#ifndef HEARSAY_BIND_LOG_H
#define HEARSAY_BIND_LOG_H

#include <lauxlib.h>

extern const luaL_Reg log_methods[], log_meta[], log_keep_methods[];

/* Pushes logs that only read a file, outside of a node. The caller gives the result its file with
 * wal_load. Raises. */
struct wal *log_push_reader(lua_State *L);

#endif

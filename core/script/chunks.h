/* chunks.h - a cache of compiled Lua files, which the nodes of a cluster share. */
#ifndef HEARSAY_SCRIPT_CHUNKS_H
#define HEARSAY_SCRIPT_CHUNKS_H

#include "base/bytes.h"

#include <lua.h>

/* A cached file. NULL is an empty list. */
struct chunk {
  struct chunk *next;
  struct bytes code; /* precompiled */
  char path[];
};

/* A change to a file's source before it is compiled. `apply` returns 0, or -1 on out of memory. */
struct chunks_edit {
  int (*apply)(const void *ctx, struct bytes *source);
  const void *ctx;
};

/* Loads a file, whose name for Lua is `name`. Pushes the function and returns LUA_OK; or pushes an
 * error and returns the status; or returns -1 when there is no such file. If `chunks` is NULL, the
 * file is not cached. `edit` may be NULL. */
[[nodiscard]] int chunks_load(struct chunk **chunks, lua_State *L, const char *path,
                              const char *name, const struct chunks_edit *edit);

void chunks_free(struct chunk *chunks);

/* Sets a function that gets the path of each Lua file that a script reads or looks for, just before
 * that. No other thread may run. */
void chunks_on_look(void (*note)(const char *path));

/* Calls that function, if there is one. */
void chunks_note_look(const char *path);

/* Whether a function is our library's. `info` is from lua_getinfo with "S". */
int chunks_is_library(const lua_Debug *info);

#endif

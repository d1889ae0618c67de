/* precompiled.h - the bytecode that the build has made of a clone's Lua modules. Compiling them
 * would take half the time of a short simulated run. The one executable has its own bytecode: see
 * base/bundle.h.
 *
 * The bytecode is found by a hash of the source, so it is never stale: a module that was edited
 * after the last build is not found, and is compiled. core/main/precompile.c writes the file, in
 * this machine's byte order:
 *
 *   | number of entries: uint64_t | the entries, in the order of their keys | their bytecode | */
#ifndef HEARSAY_SCRIPT_PRECOMPILED_H
#define HEARSAY_SCRIPT_PRECOMPILED_H

#include "base/bytes.h"

#include <lua.h>

#define PRECOMPILED_FILE "build/precompiled"
#define PRECOMPILED_NAME "=precompiled" /* the chunk name of all bytecode in that file */

struct precompiled_entry {
  uint64_t key;
  uint32_t offset; /* of the bytecode, from the start of the file */
  uint32_t size_bytes;
};

/* Returns the key of a source. It also depends on the release of Lua. */
uint64_t precompiled_key(struct slice source);

/* The order of entries, for qsort. */
int precompiled_compare(const void *left, const void *right);

/* Makes this process use the file of the clone at `root`, if there is one, instead of the file that
 * it has used so far. No other thread may run. */
void precompiled_open(const char *root);

/* Compiles a source as luaL_loadbufferx does, unless it is precompiled. Fills the empty buffer `code`
 * with its bytecode, which is the same in both cases. Returns LUA_OK, LUA_ERRMEM, or LUA_ERRSYNTAX
 * with a message on the stack. Never raises. */
[[nodiscard]] int precompiled_dump(lua_State *L, struct slice source, const char *name,
                                   struct bytes *code);

/* As luaL_loadbufferx with the mode "t", but faster if the source is precompiled. */
[[nodiscard]] int precompiled_load(lua_State *L, struct slice source, const char *name);

/* Replaces the searcher for package.path by one that differs only in its speed. Raises. */
void precompiled_replace_searcher(lua_State *L);

#endif

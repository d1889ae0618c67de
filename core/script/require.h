/* require.h - finds and loads the Lua files of a script. The order of the search is the same with
 * and without the sandbox: the library, the script's folder, and the installed modules. */
#ifndef HEARSAY_SCRIPT_REQUIRE_H
#define HEARSAY_SCRIPT_REQUIRE_H

#include "script/chunks.h"

#include <lua.h>

/* Returns whether a call of `require` is in progress in this coroutine. */
int require_is_loading(lua_State *L);

/* Calls `require` with a name, and pushes the result. Raises. */
void require_push(lua_State *L, const char *name);

/* The searcher that `require` uses in the sandbox. It returns the loaded chunk and its file name to
 * Lua, or else a text that lists the files that it tried. */
int require_search(lua_State *L);

/* The end of a searcher that changes a module of the library while it loads. `file` is the module's
 * path below the root. Returns the loaded chunk and its file name to Lua, or nothing if there is no
 * such file. Raises. */
int require_search_edited(lua_State *L, const char *file, const struct chunks_edit *edit);

/* Makes `require` search a folder after the library, and before the installed modules. `require`
 * then warns when a file in that folder hides an installed module. Raises. */
void require_add_folder(lua_State *L, const char *folder);

/* Loads the source of a file whose name ends with .lua. Pushes the file's chunk and returns 1, or
 * returns 0 if there is no such file. Raises on a syntax error. In the sandbox, it also raises
 * unless the file is below the script's folder or the working folder, and it uses the cache
 * of chunks unless `skips_cache`. */
int require_load_file(lua_State *L, const char *path, bool skips_cache);

/* Appends the text of a file that require_load_file may load, or of a bundled one, to `text`.
 * Returns false if there is no such file, or it cannot be read. */
[[nodiscard]] bool require_read_source(lua_State *L, const char *path, struct bytes *text);

#endif

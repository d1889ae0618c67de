/* require.h - finds and loads the Lua files of a script. The order of the search is the same with
 * and without the sandbox: the library, the script's folder, and the installed modules. */
#ifndef HEARSAY_SCRIPT_REQUIRE_H
#define HEARSAY_SCRIPT_REQUIRE_H

#include <lua.h>

/* Whether a call of `require` is under way in this coroutine. */
int require_is_loading(lua_State *L);

/* Pushes what require returns for a name. Raises. */
void require_push(lua_State *L, const char *name);

/* The sandbox's searcher for require: returns the loaded file and its name, or the names that it
 * tried. */
int require_search(lua_State *L);

/* Makes require search a folder after the library, and before the installed modules. It warns when
 * a file there hides an installed one. Raises. */
void require_add_folder(lua_State *L, const char *folder);

/* Loads the source of a file whose name ends with .lua. Pushes its function and returns 1, or
 * returns 0 if there is no such file. Raises on a syntax error; and in the sandbox unless the file
 * is below the script's folder or the working folder. */
int require_load_file(lua_State *L, const char *path);

#endif

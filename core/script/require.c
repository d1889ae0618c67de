/* Library files have relative names, such as lua/hearsay/kv.lua. The root's path must stay out of
 * Lua's memory, because its length would shift all later addresses. */
#include "script/require.h"

#include "base/bundle.h"
#include "script/chunks.h"
#include "script/globals.h"
#include "script/state_data.h"

#include <lauxlib.h>

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

/* The most names of missing modules that we record, since a script may make up any number. */
enum { MAX_MISSING = 100 };

int require_is_loading(lua_State *L)
{
  lua_Debug frame;
  bool is_found = false;
  lua_pushglobaltable(L);
  lua_pushliteral(L, "require");
  lua_rawget(L, -2); // globals require
  for (int level = 0; !is_found && lua_getstack(L, level, &frame); level++) {
    (void)lua_getinfo(L, "f", &frame); // globals require function
    is_found = lua_rawequal(L, -1, -2);
    lua_pop(L, 1);
  }
  lua_pop(L, 2);
  return is_found;
}

void require_push(lua_State *L, const char *name)
{
  lua_getglobal(L, "require");
  lua_pushstring(L, name);
  lua_call(L, 1, 1);
}

/* Loads a module's file. The chunk name must be at the top of the stack. Pushes the chunk and the
 * file name and returns 1, or returns 0 if there is no such file. */
static int load_module(lua_State *L, const char *path, const struct chunks_edit *edit)
{
  const char *name = lua_tostring(L, -1);
  struct chunk **cache = state_data(L)->is_sandboxed ? state_data(L)->chunks : nullptr;
  const int status = chunks_load(cache, L, path, name, edit); // name function
  if (status == -1)
    return 0;
  if (status == LUA_ERRMEM)
    return lua_error(L);
  if (status != LUA_OK)
    return luaL_error(L, "error loading module '%s' from file '%s':\n\t%s", lua_tostring(L, 1),
                      name + 1, lua_tostring(L, -1));
  lua_pushstring(L, name + 1); // name function file
  return 1;
}

/* Searches a folder for a module, and returns what load_module returns. The script sees the folder
 * under the name `shown`. Each file that is missing is added to the string at the top of the
 * stack. */
static int search_folder(lua_State *L, const char *folder, const char *shown, const char *place)
{
  static const char *const ends[] = {".lua", "/init.lua"};
  char path[PATH_MAX];
  for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
    int length = snprintf(path, sizeof path, "%s/%s%s", folder, place, ends[i]);
    const char *name = lua_pushfstring(L, "@%s/%s%s", shown, place, ends[i]); // tried name
    if (length < (int)sizeof path && load_module(L, path, nullptr))
      return 1;
    lua_pushfstring(L, "%s\n\tno file '%s'", lua_tostring(L, -2), name + 1);
    lua_replace(L, -3);
    lua_pop(L, 1); // tried
  }
  return 0;
}

/* Replaces each '?' in a template of package.path by `place`, and writes the result to `path`,
 * which has PATH_MAX bytes. Returns whether that path names a regular file. */
static int find_file(struct slice pattern, const char *place, char *path)
{
  struct stat status;
  size_t length = 0;
  for (size_t i = 0; i < pattern.length; i++) {
    const struct slice part =
      pattern.data[i] == '?' ? slice_of(place) : (struct slice){pattern.data + i, 1};
    if (length + part.length >= PATH_MAX)
      return 0;
    memcpy(path + length, part.data, part.length);
    length += part.length;
  }
  path[length] = '\0';
  chunks_note_look(path);
  return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* Searches the installed modules, and returns what load_module returns. The paths that it tries in
 * vain stay out of Lua's memory, since they differ between machines. */
static int search_installed(lua_State *L, const char *templates, const char *place)
{
  char path[PATH_MAX];
  while (*place != '/' && *templates != '\0') {
    const struct slice pattern = {templates, strcspn(templates, ";")};
    templates += pattern.length + (templates[pattern.length] == ';');
    if (!find_file(pattern, place, path))
      continue;
    lua_pushfstring(L, "@%s", path);
    if (load_module(L, path, nullptr))
      return 1;
    lua_pop(L, 1);
  }
  return 0;
}

/* Warns if the user's file for a module hides an installed module of the same name. */
static void warn_of_hidden(lua_State *L, const char *own, const char *templates, const char *place)
{
  char path[PATH_MAX];
  struct stat found, other;
  if (stat(own, &found) != 0)
    return;
  while (*place != '/' && *templates != '\0') {
    const struct slice pattern = {templates, strcspn(templates, ";")};
    templates += pattern.length + (templates[pattern.length] == ';');
    if (!find_file(pattern, place, path) || stat(path, &other) != 0 ||
        (other.st_dev == found.st_dev && other.st_ino == found.st_ino))
      continue;
    require_push(L, "hearsay"); // node
    lua_getfield(L, -1, "log");
    lua_pushfstring(L, "hearsay: warning %s hides the installed %s; rename it if you need both",
                    own, path);
    lua_call(L, 1, 0);
    lua_pop(L, 1);
    return;
  }
}

int require_search_edited(lua_State *L, const char *file, const struct chunks_edit *edit)
{
  char path[PATH_MAX];
  if (snprintf(path, sizeof path, "%s/%s", state_data(L)->root, file) >= (int)sizeof path)
    return 0;
  lua_pushfstring(L, "@%s", state_data(L)->is_sandboxed ? file : path);
  return load_module(L, path, edit) ? 2 : 0;
}

int require_search(lua_State *L)
{
  const char *name = luaL_checkstring(L, 1);
  char library[PATH_MAX];
  if (strchr(name, '/') != nullptr) {
    lua_pushliteral(L, "the name of a module has no '/'");
    return 1;
  }
  const char *place = luaL_gsub(L, name, ".", "/");
  (void)snprintf(library, sizeof library, "%s/lua", state_data(L)->root);
  lua_pushliteral(L, "");
  if (search_folder(L, library, "lua", place))
    return 2;
  const struct bytes *folders = &state_data(L)->folders;
  struct state_modules *modules = state_data(L)->modules;
  bool is_found = false;
  for (size_t at = 0; !is_found && at < folders->length; at += strlen(folders->data + at) + 1)
    is_found = search_folder(L, folders->data + at, folders->data + at, place);
  if (modules == nullptr)
    return is_found ? 2 : 1;
  if (is_found)
    warn_of_hidden(L, lua_tostring(L, -1), modules->path.data, place);
  if (is_found || search_installed(L, modules->path.data, place)) {
    tally_add(&modules->loaded, slice_of(lua_tostring(L, -1)), 0, 1);
    return 2;
  }
  if (modules->missing.rows.count < MAX_MISSING && strlen(name) < PATH_MAX)
    tally_add(&modules->missing, slice_of(name), 0, 1);
  lua_pushfstring(L, "no such Lua module is installed or in LUA_PATH%s", lua_tostring(L, -1));
  return 1;
}

/* Wraps Lua's own searcher outside the sandbox. The upvalues are that searcher, the script's folder
 * and the path of the installed modules. */
static int search_and_warn(lua_State *L)
{
  const char *place = luaL_gsub(L, luaL_checkstring(L, 1), ".", "/");
  const char *folder = lua_tostring(L, lua_upvalueindex(2));
  const char *own = lua_pushfstring(L, "%s/%s", folder, place);
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_pushvalue(L, 1);
  lua_call(L, 1, 2); // function file, or: tried nil
  const char *file = lua_tostring(L, -1);
  if (file != nullptr && strncmp(file, own, strlen(own)) == 0)
    warn_of_hidden(L, file, lua_tostring(L, lua_upvalueindex(3)), place);
  return 2;
}

/* Makes `require` outside the sandbox search in the same order as inside: the library, the folder,
 * and then the installed modules. */
static void insert_folder(lua_State *L, const char *folder)
{
  enum { C_SEARCHERS = 2 }; /* they follow the searcher for Lua files */
  const char *root = state_data(L)->root;
  lua_getglobal(L, "package"); // package
  const int package = lua_gettop(L);
  lua_getfield(L, package, "path");
  const char *installed = lua_tostring(L, -1);
  const char *library = lua_pushfstring(L, "%s/lua/?.lua;%s/lua/?/init.lua;", root, root);
  if (strncmp(installed, library, strlen(library)) != 0) /* the library is inside the executable */
    library = "";
  installed += strlen(library);
  lua_pushfstring(L, "%s%s/?.lua;%s/?/init.lua;%s", library, folder, folder, installed);
  lua_setfield(L, package, "path");
  lua_getfield(L, package, "cpath");
  lua_pushfstring(L, "%s;%s/?.so", lua_tostring(L, -1), folder);
  lua_setfield(L, package, "cpath");
  lua_getfield(L, package, "searchers"); // .. searchers
  const lua_Integer at = luaL_len(L, -1) - C_SEARCHERS;
  lua_rawgeti(L, -1, at);
  lua_pushstring(L, folder);
  lua_pushstring(L, installed);
  lua_pushcclosure(L, search_and_warn, 3);
  lua_rawseti(L, -2, at);
  lua_settop(L, package - 1);
}

void require_add_folder(lua_State *L, const char *folder)
{
  if (!state_data(L)->is_sandboxed)
    insert_folder(L, folder);
  else if (bytes_append(&state_data(L)->folders, folder, strlen(folder) + 1) != 0)
    luaL_error(L, "out of memory");
}

/* Returns whether `real_path`, which must have no symbolic links, is below `folder`. */
static bool is_below(const char *real_path, const char *folder)
{
  char real_folder[PATH_MAX];
  if (realpath(folder, real_folder) == nullptr)
    return false;
  const size_t length = strlen(real_folder);
  return strncmp(real_path, real_folder, length) == 0 && (length == 1 || real_path[length] == '/');
}

static bool is_lua_file(const char *path)
{
  const char *extension = strrchr(path, '.');
  return extension != nullptr && strcmp(extension, ".lua") == 0;
}

/* Returns whether the sandbox lets a script load the file at `real_path`. */
static bool is_in_reach(const struct state_data *d, const char *real_path)
{
  return is_below(real_path, ".") ||
         (d->folders.length > 0 && is_below(real_path, d->folders.data));
}

bool require_read_source(lua_State *L, const char *path, struct bytes *text)
{
  const struct state_data *d = state_data(L);
  char real_path[PATH_MAX];
  const bool is_allowed =
    !d->is_sandboxed || bundle_find(path) != nullptr ||
    (is_lua_file(path) && realpath(path, real_path) != nullptr && is_in_reach(d, real_path));
  return is_allowed && bundle_read(path, text) == 0;
}

int require_load_file(lua_State *L, const char *path, bool skips_cache)
{
  const struct state_data *d = state_data(L);
  char real_path[PATH_MAX];
  if (!is_lua_file(path))
    return 0;
  chunks_note_look(path);
  if (realpath(path, real_path) == nullptr)
    return 0;
  globals_guard_file(L, path);
  if (!d->is_sandboxed)
    return luaL_loadfilex(L, path, "t") == LUA_OK ? 1 : lua_error(L);
  if (!is_in_reach(d, real_path)) {
    lua_pushfstring(
      L, "%s: a sandboxed script loads only files below its own folder or the working folder",
      path);
    return lua_error(L);
  }
  if (skips_cache)
    return luaL_loadfilex(L, path, "t") == LUA_OK ? 1 : lua_error(L);
  const int status = chunks_load(d->chunks, L, path, lua_pushfstring(L, "@%s", path), nullptr);
  if (status == -1)
    return 0;
  return status == LUA_OK ? 1 : lua_error(L);
}

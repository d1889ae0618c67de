/* The sandbox changes the library tables themselves, so a script has no way around it.
 *
 * Library files have relative names, such as lua/hearsay/kv.lua. The root's path must stay out of
 * Lua's memory, because its length would shift all later addresses. */
#include "script/sandbox.h"

#include "script/chunks.h"
#include "script/globals.h"
#include "script/lazy.h"
#include "script/shared.h"
#include "script/state_data.h"
#include "script/wrap.h"

#include <lauxlib.h>

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

enum { MAX_MISSING = 100 }; /* names in the record; a script may make up any number */

static void push_module(lua_State *L, const char *name)
{
  lua_getglobal(L, "require");
  lua_pushstring(L, name);
  lua_call(L, 1, 1);
}

/* --- forbidden functions ---------------------------------------------------------- */

#define NO_CLOCK "use node.now() for time"
#define NO_FILES "a sandboxed script has no files; "

/* What to do in place of a forbidden function. The first entry that begins its name counts. */
static const struct {
  const char *name, *advice;
} advices[] = {
  {"math.randomseed", "the host seeds math.random; in the simulator: --seed"},
  {"os.setlocale", "numbers on the wire must not depend on it"},
  {"os.getenv", "pass settings as arguments, and read them with node.parameters"},
  {"os.exit", "a node runs until it is killed; raise an error to fail one request"},
  {"os.execute", "there are no processes; node.sleep waits"},
  {"os.clock", NO_CLOCK},
  {"os.date", NO_CLOCK},
  {"os.difftime", NO_CLOCK},
  {"os.time", NO_CLOCK},
  {"io.popen", "there are no processes"},
  {"io.read", "the host reads standard input; node.on handles its messages"},
  {"io.write", NO_FILES "node.log and io.stderr write diagnostics"},
  {"io.flush", "the host flushes messages and diagnostics"},
  {"debug.", "it could take away a limit; --real-time runs the script without the sandbox"},
  {"dofile", NO_FILES "require loads a module beside it"},
  {"loadfile", NO_FILES "require loads a module beside it"},
  {"package.loadlib", "a sandboxed script loads no C modules; see --no-sandbox"},
  {"package.searchpath", NO_FILES "pcall(require, name) tests for a module"},
  {"", NO_FILES "node.log writes diagnostics, and hearsay.log stores data"},
};

static int unavailable(lua_State *L)
{
  const char *name = lua_tostring(L, lua_upvalueindex(1));
  size_t i = 0;
  while (strncmp(name, advices[i].name, strlen(advices[i].name)) != 0)
    i++;
  return luaL_error(L, "%s is not available to a script here: %s", name, advices[i].advice);
}

/* Replaces a field of the library at the top by a function that raises and says why. */
static void forbid(lua_State *L, const char *library, const char *field)
{
  lua_pushfstring(L, "%s%s%s", library, *library == '\0' ? "" : ".", field); // library name
  lua_pushcclosure(L, unavailable, 1);                                       // library function
  lua_setfield(L, -2, field);
}

/* Forbids all fields of a library, with up to two exceptions. */
static void forbid_all(lua_State *L, const char *library, const char *but, const char *and_but)
{
  lua_getglobal(L, library); // library
  for (lua_pushnil(L); lua_next(L, -2) != 0;) {
    const char *field = lua_tostring(L, -2); // library field value
    int is_function = lua_isfunction(L, -1);
    lua_pop(L, 1); // library field
    if (strcmp(field, but) == 0 || strcmp(field, and_but) == 0)
      continue;
    lua_pushvalue(L, -2); // library field library
    if (is_function) {
      forbid(L, library, field);
    } else {
      lua_pushnil(L);
      lua_setfield(L, -2, field);
    }
    lua_pop(L, 1); // library field
  }
  lua_pop(L, 1);
}

void sandbox_remove_surprises(lua_State *L)
{
  lua_getglobal(L, "math"); // math
  forbid(L, "math", "randomseed");
  lua_getglobal(L, "os"); // math os
  forbid(L, "os", "setlocale");
  lua_pop(L, 2);
}

/* __index of io. Few scripts use io.stderr, so it loads at its first use. */
static int get_stream(lua_State *L)
{
  if (lua_type(L, 2) != LUA_TSTRING || strcmp(lua_tostring(L, 2), "stderr") != 0)
    return 0;
  push_module(L, "hearsay.internal.stderr");
  return 1;
}

/* io.type, which libraries such as luassert call while they load. The only file is io.stderr. */
static int get_file_type(lua_State *L)
{
  luaL_checkany(L, 1);
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_LOADED_TABLE); // value loaded
  if (lua_getfield(L, -1, "hearsay.internal.stderr") == LUA_TTABLE && lua_rawequal(L, 1, -1))
    lua_pushliteral(L, "file");
  else
    lua_pushnil(L);
  return 1;
}

static int load_text(lua_State *L)
{
  const char *mode = luaL_optstring(L, 3, "t");
  if (lua_gettop(L) < 3)
    lua_settop(L, 3);
  lua_pushstring(L, strchr(mode, 't') != NULL ? "t" : "");
  lua_replace(L, 3);
  return wrap_call_original(L);
}

static int set_metatable(lua_State *L)
{
  if (lua_istable(L, 2)) {
    lua_pushliteral(L, "__gc");
    if (lua_rawget(L, 2) != LUA_TNIL)
      return luaL_error(
        L, "a finalizer (__gc) is not available to a script here: nothing could end it");
    lua_pop(L, 1);
  }
  lazy_release(L);
  return wrap_call_original(L);
}

/* Hides the metatable with which hearsay.dispatch watches a table for typos. */
static int get_metatable(lua_State *L)
{
  if (lua_istable(L, 1) && luaL_getmetafield(L, 1, "__hearsay_watch") != LUA_TNIL) {
    lua_pushnil(L);
    return 1;
  }
  shared_fill(L, 1);
  return wrap_call_original(L);
}

/* Hides `func`. The host's functions are on the stack too, and they trust their arguments. */
static int get_info(lua_State *L)
{
  int count = wrap_call_original(L);
  if (lua_istable(L, -1)) {
    lua_pushnil(L);
    lua_setfield(L, -2, "func");
  }
  return count;
}

/* --- require ---------------------------------------------------------------------- */

/* Loads a module's file, whose name for Lua is at the top. Returns 1 with its function and its name
 * pushed, or 0 if there is no such file. */
static int load_module(lua_State *L, const char *path)
{
  const char *name = lua_tostring(L, -1);
  const int status = chunks_load(state_data(L)->chunks, L, path, name); // name function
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

/* Searches a folder, which the script sees as `shown`. Returns as load_module, and adds the tried
 * names to the string at the top. */
static int search_folder(lua_State *L, const char *folder, const char *shown, const char *place)
{
  static const char *const ends[] = {".lua", "/init.lua"};
  char path[PATH_MAX];
  for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
    int length = snprintf(path, sizeof path, "%s/%s%s", folder, place, ends[i]);
    const char *name = lua_pushfstring(L, "@%s/%s%s", shown, place, ends[i]); // tried name
    if (length < (int)sizeof path && load_module(L, path))
      return 1;
    lua_pushfstring(L, "%s\n\tno file '%s'", lua_tostring(L, -2), name + 1);
    lua_replace(L, -3);
    lua_pop(L, 1); // tried
  }
  return 0;
}

/* Writes a template of package.path to `path` (PATH_MAX bytes), with `place` for each '?'. Returns
 * whether that is a file. */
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
  return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

/* Returns as load_module. The places in which it fails stay out of Lua's memory, since they differ
 * between machines. */
static int search_installed(lua_State *L, const char *templates, const char *place)
{
  char path[PATH_MAX];
  while (*place != '/' && *templates != '\0') {
    const struct slice pattern = {templates, strcspn(templates, ";")};
    templates += pattern.length + (templates[pattern.length] == ';');
    if (!find_file(pattern, place, path))
      continue;
    lua_pushfstring(L, "@%s", path);
    if (load_module(L, path))
      return 1;
    lua_pop(L, 1);
  }
  return 0;
}

/* Warns if the user's file for a module hides an installed one. */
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
    push_module(L, "hearsay"); // node
    lua_getfield(L, -1, "log");
    lua_pushfstring(L, "hearsay: warning %s hides the installed %s; rename it if you need both",
                    own, path);
    lua_call(L, 1, 0);
    lua_pop(L, 1);
    return;
  }
}

/* A searcher for require: returns the loaded file and its name, or the names that it tried. */
static int search(lua_State *L)
{
  const char *name = luaL_checkstring(L, 1);
  char library[PATH_MAX];
  if (strchr(name, '/') != NULL) {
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
  int is_found = 0;
  for (size_t at = 0; !is_found && at < folders->length; at += strlen(folders->data + at) + 1)
    is_found = search_folder(L, folders->data + at, folders->data + at, place);
  if (modules == NULL)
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
  if (file != NULL && strncmp(file, own, strlen(own)) == 0)
    warn_of_hidden(L, file, lua_tostring(L, lua_upvalueindex(3)), place);
  return 2;
}

/* Gives a process the sandbox's order: the library, the folder, and then the installed modules. */
static void insert_folder(lua_State *L, const char *folder)
{
  enum { C_SEARCHERS = 2 }; /* they follow the one for Lua files */
  const char *root = state_data(L)->root;
  lua_getglobal(L, "package"); // package
  const int package = lua_gettop(L);
  lua_getfield(L, package, "path");
  const char *installed = lua_tostring(L, -1);
  const char *library = lua_pushfstring(L, "%s/lua/?.lua;%s/lua/?/init.lua;", root, root);
  if (strncmp(installed, library, strlen(library)) != 0) /* it is inside the executable */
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

void sandbox_add_folder(lua_State *L, const char *folder)
{
  if (!state_data(L)->is_sandboxed)
    insert_folder(L, folder);
  else if (bytes_append(&state_data(L)->folders, folder, strlen(folder) + 1) != 0)
    luaL_error(L, "out of memory");
}

/* Whether a path without links lies below a folder. */
static int is_below(const char *real_path, const char *folder)
{
  char real_folder[PATH_MAX];
  if (realpath(folder, real_folder) == NULL)
    return 0;
  const size_t length = strlen(real_folder);
  return strncmp(real_path, real_folder, length) == 0 && (length == 1 || real_path[length] == '/');
}

int sandbox_load_file(lua_State *L, const char *path)
{
  const struct state_data *d = state_data(L);
  const char *extension = strrchr(path, '.');
  char real_path[PATH_MAX];
  if (extension == NULL || strcmp(extension, ".lua") != 0 || realpath(path, real_path) == NULL)
    return 0;
  globals_guard_file(L, path);
  if (!d->is_sandboxed)
    return luaL_loadfilex(L, path, "t") == LUA_OK ? 1 : lua_error(L);
  if (!is_below(real_path, ".") &&
      !(d->folders.length > 0 && is_below(real_path, d->folders.data))) {
    lua_pushfstring(
      L, "%s: a sandboxed script loads only files below its own folder or the working folder",
      path);
    return lua_error(L);
  }
  const int status = chunks_load(d->chunks, L, path, lua_pushfstring(L, "@%s", path));
  if (status == -1)
    return 0;
  return status == LUA_OK ? 1 : lua_error(L);
}

/* Restricts require to preloaded modules and `search`. */
static void close_require(lua_State *L)
{
  lua_getglobal(L, "package"); // package
  lua_pushliteral(L, "lua/?.lua;lua/?/init.lua");
  lua_setfield(L, -2, "path");
  lua_pushliteral(L, "");
  lua_setfield(L, -2, "cpath");
  forbid(L, "package", "loadlib");
  forbid(L, "package", "searchpath");
  lua_getfield(L, -1, "searchers"); // package searchers
  lua_pushcfunction(L, search);
  lua_rawseti(L, -2, 2);
  for (int i = 3; i <= 4; i++) {
    lua_pushnil(L);
    lua_rawseti(L, -2, i);
  }
  lua_pop(L, 2);
}

/* Libraries such as dkjson and luassert prefer debug's functions for metatables. They get the plain
 * ones, which respect __metatable and refuse finalizers. */
static void allow_metatables(lua_State *L)
{
  lua_getglobal(L, "debug"); // debug
  lua_getglobal(L, "getmetatable");
  lua_setfield(L, -2, "getmetatable");
  lua_getglobal(L, "setmetatable");
  lua_setfield(L, -2, "setmetatable");
  lua_pop(L, 1);
}

static void allow_stderr(lua_State *L)
{
  lua_getglobal(L, "io"); // io
  lua_pushcfunction(L, get_file_type);
  lua_setfield(L, -2, "type");
  lua_createtable(L, 0, 1); // io metatable
  lua_pushcfunction(L, get_stream);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, -2);
  lua_pop(L, 1);
}

void sandbox_close(lua_State *L)
{
  forbid_all(L, "os", "", "");
  forbid_all(L, "io", "", "");
  forbid_all(L, "debug", "getinfo", "traceback");
  lua_pushglobaltable(L); // globals
  forbid(L, "", "dofile");
  forbid(L, "", "loadfile");
  lua_pop(L, 1);
  wrap_function(L, "_G", "load", load_text);
  wrap_function(L, "debug", "getinfo", get_info);
  wrap_function(L, "_G", "setmetatable", set_metatable);
  wrap_function(L, "_G", "getmetatable", get_metatable);
  allow_metatables(L);
  allow_stderr(L);
  close_require(L);
}

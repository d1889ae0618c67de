#include "bind/main_part.h"

#include "node/node.h"
#include "node/node_data.h"
#include "script/wrap.h"

#include <lauxlib.h>

#include <sys/stat.h>

#define RECORD "hearsay.main_part" /* in the registry */

static bool is_recording(lua_State *L)
{
  return node_of(L)->id.length == 0;
}

static void push_field(lua_State *L, const char *field)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, RECORD); // record
  luaL_getsubtable(L, -1, field);                 // record table
  lua_remove(L, -2);                              // table
}

static void add_to_set(lua_State *L, const char *field, const char *name)
{
  push_field(L, field);
  lua_pushboolean(L, true);
  lua_setfield(L, -2, name);
  lua_pop(L, 1);
}

static void note_stream(lua_State *L)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, RECORD);
  lua_pushboolean(L, true);
  lua_setfield(L, -2, "has_stream");
  lua_pop(L, 1);
}

/* Whether the second argument of io.open or io.popen asks for reading. */
static bool is_for_reading(lua_State *L)
{
  return lua_type(L, 2) != LUA_TSTRING || lua_tostring(L, 2)[0] == 'r';
}

static int get_variable(lua_State *L)
{
  if (is_recording(L) && lua_type(L, 1) == LUA_TSTRING)
    add_to_set(L, "variables", lua_tostring(L, 1));
  return wrap_call_original(L);
}

/* Wraps a function whose first argument may be a path that it reads. */
static int read_file(lua_State *L)
{
  if (is_recording(L) && lua_type(L, 1) == LUA_TSTRING) {
    const char *path = lua_tostring(L, 1);
    struct stat status;
    if (stat(path, &status) != 0 || S_ISREG(status.st_mode))
      add_to_set(L, "files", path);
    else if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode))
      note_stream(L);
  }
  return wrap_call_original(L);
}

static int open_file(lua_State *L)
{
  return is_for_reading(L) ? read_file(L) : wrap_call_original(L);
}

static int open_process(lua_State *L)
{
  if (is_recording(L) && is_for_reading(L))
    note_stream(L);
  return wrap_call_original(L);
}

void main_part_open(lua_State *L)
{
  wrap_function(L, "os", "getenv", get_variable);
  wrap_function(L, "io", "open", open_file);
  wrap_function(L, "io", "popen", open_process);
  wrap_function(L, "io", "input", read_file);
  wrap_function(L, "io", "lines", read_file);
  wrap_function(L, "_G", "dofile", read_file);
  wrap_function(L, "_G", "loadfile", read_file);
}

void main_part_note_call(lua_State *L, int first, int last)
{
  if (!is_recording(L))
    return;
  push_field(L, "calls");                  // calls
  lua_createtable(L, last - first + 1, 0); // calls call
  for (int i = first; i <= last; i++) {
    lua_pushvalue(L, i);
    lua_rawseti(L, -2, i - first + 1);
  }
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1); // calls
  lua_pop(L, 1);
}

int main_part_take(lua_State *L)
{
  luaL_getsubtable(L, LUA_REGISTRYINDEX, RECORD);
  lua_pushnil(L);
  lua_setfield(L, LUA_REGISTRYINDEX, RECORD);
  return 1;
}

#include "script/slips.h"

#include "script/chunks.h"
#include "script/state_data.h"

#include <lauxlib.h>

#include <string.h>

#define USE_COLON "%s is a method, so call it with a colon, as in :%s(...)"

/* The most stack levels that we search, and the longest chain of __index that we follow. */
enum { MAX_LEVELS = 40, MAX_CLASSES = 20 };

enum slip { NO_SLIP, NEEDS_COLON, NEEDS_DOT };

static int get_frame(lua_State *L, int level, lua_Debug *frame)
{
  return lua_getstack(L, level, frame) && lua_getinfo(L, "nSl", frame);
}

static bool is_users(const lua_Debug *frame)
{
  return frame->currentline > 0 && !chunks_is_library(frame);
}

int slips_is_users_function(lua_State *L)
{
  lua_Debug info;
  lua_pushvalue(L, -1);
  return lua_getinfo(L, ">S", &info) && strcmp(info.what, "C") != 0 && !chunks_is_library(&info);
}

/* Returns whether the value at the top of the stack lacks the field `name`. It calls no metamethod,
 * and returns 0 if it cannot tell. */
static bool lacks(lua_State *L, const char *name)
{
  const int top = lua_gettop(L);
  bool is_missing = false;
  for (int i = 0; i < MAX_CLASSES && !lua_isfunction(L, -1) && !is_missing; i++) {
    luaL_checkstack(L, 4, nullptr);
    if (lua_istable(L, -1)) {
      lua_pushstring(L, name);
      if (lua_rawget(L, -2) != LUA_TNIL)
        break;
      lua_pop(L, 1);
    }
    is_missing = luaL_getmetafield(L, -1, "__index") == LUA_TNIL;
  }
  lua_settop(L, top);
  return is_missing;
}

/* Returns whether the value at the top of the stack is a module of the library. */
static bool is_module(lua_State *L)
{
  const int value = lua_gettop(L);
  bool is_found = false;
  if (!lua_istable(L, value))
    return false;
  luaL_getsubtable(L, LUA_REGISTRYINDEX, LUA_LOADED_TABLE); // value loaded
  for (lua_pushnil(L); !is_found && lua_next(L, value + 1) != 0; lua_pop(L, 1))
    is_found = lua_rawequal(L, -1, value) && lua_type(L, -2) == LUA_TSTRING &&
               strncmp(lua_tostring(L, -2), "hearsay", strlen("hearsay")) == 0;
  lua_settop(L, value);
  return is_found;
}

/* Returns whether a function's `self` argument, which is at the top of the stack, cannot be the
 * function's object. Any table may be right for a function like step(self), so a table counts as
 * wrong only where the user's code calls the library. */
static bool has_wrong_self(lua_State *L, const lua_Debug *callee, bool is_users_call)
{
  const bool is_field = /* Lua has no name for object[key](..) */
    strcmp(callee->namewhat, "field") == 0 && strcmp(callee->name, "?") != 0;
  if (lua_istable(L, -1) || lua_type(L, -1) == LUA_TUSERDATA)
    return is_field && is_users_call && chunks_is_library(callee) && lacks(L, callee->name);
  if (is_field)
    return lua_isfunction(L, -1) || lacks(L, callee->name);
  return chunks_is_library(callee);
}

static enum slip slip_of(lua_State *L, const lua_Debug *callee, bool is_users_call)
{
  enum slip slip = NO_SLIP;
  const char *first = lua_getlocal(L, callee, 1); // value
  if (first == nullptr)
    return NO_SLIP;
  const int takes_self = /* the library names the parameter _ if a method ignores it */
    strcmp(first, "self") == 0 ||
    (strcmp(first, "_") == 0 && is_users_call && chunks_is_library(callee));
  if (strcmp(callee->namewhat, "method") != 0) {
    if (takes_self && has_wrong_self(L, callee, is_users_call))
      slip = NEEDS_COLON;
  } else if (!takes_self && is_users_call && is_module(L)) {
    slip = NEEDS_DOT;
  }
  lua_pop(L, 1);
  return slip;
}

/* Pushes the user's innermost line, searching outwards from `level`, as in "mine.lua:8: ". Pushes
 * an empty string if there is no such line, as after a tail call. */
static void push_place(lua_State *L, int level)
{
  lua_Debug frame;
  while (level <= MAX_LEVELS && get_frame(L, level, &frame) && !is_users(&frame))
    level++;
  if (level <= MAX_LEVELS)
    luaL_where(L, level);
  else
    lua_pushliteral(L, "");
}

bool slips_is_deliberate(lua_State *L)
{
  lua_Debug raiser, caller;
  return get_frame(L, 1, &raiser) && strcmp(raiser.what, "C") == 0 && raiser.name != nullptr &&
         strcmp(raiser.name, "error") == 0 && get_frame(L, 2, &caller) && is_users(&caller);
}

/* Looks for a call that confuses a dot with a colon, and adds an explanation to the error at the
 * top of the stack. Returns whether it found such a call. If there are several, it explains the
 * outermost call, since that call has caused the others. */
static int explain_call(lua_State *L)
{
  lua_Debug callee, caller;
  enum slip slip = NO_SLIP;
  const char *name = nullptr, *original = lua_tostring(L, -1);
  int caller_level = 0;
  for (int level = 1; level < MAX_LEVELS && get_frame(L, level, &callee); level++) {
    const enum slip found =
      slip_of(L, &callee, get_frame(L, level + 1, &caller) && is_users(&caller));
    if (found != NO_SLIP) {
      slip = found;
      name = strcmp(callee.namewhat, "field") == 0 || found == NEEDS_DOT ? callee.name : nullptr;
      caller_level = level + 1;
    }
  }
  if (slip == NO_SLIP)
    return 0;
  push_place(L, caller_level); // error place
  if (strncmp(original, lua_tostring(L, -1), (size_t)lua_rawlen(L, -1)) == 0)
    original += lua_rawlen(L, -1);
  if (slip == NEEDS_DOT)
    lua_pushfstring(L, "%s is no method, so call it with a dot, as in .%s(...)", name, name);
  else if (name != nullptr)
    lua_pushfstring(L, USE_COLON, name, name);
  else
    lua_pushliteral(L, "a method got no object, so call it with a colon, as in object:method(...)");
  lua_pushfstring(L, " (%s)", original);
  lua_concat(L, 3); // error explained
  lua_replace(L, -2);
  return 1;
}

/* Adds advice to Lua's error at the top of the stack, if the error is about a name that does not
 * exist in Lua 5.4 or in the sandbox. */
static void explain_name(lua_State *L)
{
  static const struct {
    const char *error, *advice;
    bool is_of_sandbox;
  } names[] = {
    {"nil value (global 'unpack')", "Lua 5.4 has table.unpack", false},
    {"nil value (global 'loadstring')", "Lua 5.4 has load", false},
    {"nil value (global 'setfenv')", "Lua 5.4 has _ENV", false},
    {"nil value (global 'getfenv')", "Lua 5.4 has _ENV", false},
    {"nil value (global 'bit')", "Lua 5.4 has the operators & | ~ << >>", false},
    {"nil value (global 'bit32')", "Lua 5.4 has the operators & | ~ << >>", false},
    {"nil value (field 'stdout')", "io.stdout is the network, so use node.log or io.stderr", true},
    {"nil value (field 'stdin')", "the host reads io.stdin, and node.on handles its messages",
     true},
  };
  const struct slice text = slice_of(lua_tostring(L, -1));
  for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
    const size_t length = strlen(names[i].error);
    if (text.length >= length && strcmp(text.data + text.length - length, names[i].error) == 0 &&
        (!names[i].is_of_sandbox || state_data(L)->is_sandboxed)) {
      lua_pushfstring(L, "; %s", names[i].advice);
      lua_concat(L, 2);
      return;
    }
  }
}

int slips_explain(lua_State *L)
{
  if (lua_type(L, -1) == LUA_TSTRING && !slips_is_deliberate(L) && !explain_call(L))
    explain_name(L);
  return 1;
}

void *slips_check_self(lua_State *L, const char *type)
{
  lua_Debug call;
  if (luaL_testudata(L, 1, type) == nullptr && get_frame(L, 0, &call) &&
      strcmp(call.namewhat, "field") == 0)
    luaL_error(L, USE_COLON " (%s expected, got %s)", call.name, call.name, type,
               luaL_typename(L, 1));
  return luaL_checkudata(L, 1, type);
}

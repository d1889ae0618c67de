/* txn.c - the private module hearsay.txn_core: the loops of lua/hearsay/txn.lua, which has the
 * contract and the texts of the errors. */
#include "bind/bind.h"

/* The bits of a set of kinds. */
enum kind { NO_KIND = 0, READ = 1, WRITE = 2, APPEND = 4 };

static enum kind kind_of(lua_State *L, int index)
{
  if (lua_type(L, index) != LUA_TSTRING)
    return NO_KIND;
  struct slice name;
  name.data = lua_tolstring(L, index, &name.length);
  if (name.length == 1)
    return name.data[0] == 'r' ? READ : name.data[0] == 'w' ? WRITE : NO_KIND;
  return slice_equal(name, SLICE("append")) ? APPEND : NO_KIND;
}

/* Pushes the three items of the operation at an absolute index. */
static void push_items(lua_State *L, int operation)
{
  for (lua_Integer i = 1; i <= 3; i++)
    lua_geti(L, operation, i);
}

static int report(lua_State *L, const char *what, lua_Integer place)
{
  lua_pushstring(L, what);
  lua_pushinteger(L, place);
  return 2;
}

/* check(operations, kinds, check_depth): returns "form" or "key", and the place of the first
 * operation in which that is wrong. Otherwise returns "writes" or "reads". */
static int check(lua_State *L)
{
  enum { OPERATIONS = 1, KINDS, CHECK_DEPTH, OPERATION, KIND, KEY, VALUE };
  const lua_Integer count = luaL_len(L, OPERATIONS), kinds = luaL_checkinteger(L, KINDS);
  bool has_write = false;
  for (lua_Integer i = 1; i <= count; i++) {
    lua_settop(L, CHECK_DEPTH);
    lua_geti(L, OPERATIONS, i);
    if (!value_is_array(L, OPERATION) || luaL_len(L, OPERATION) != 3)
      return report(L, "form", i);
    push_items(L, OPERATION);
    const enum kind kind = kind_of(L, KIND);
    const bool is_null = lua_islightuserdata(L, VALUE) && lua_touserdata(L, VALUE) == nullptr;
    if ((kinds & kind) == 0 || (kind == READ && !is_null))
      return report(L, "form", i);
    if (!lua_isinteger(L, KEY) && lua_type(L, KEY) != LUA_TSTRING)
      return report(L, "key", i);
    has_write |= kind != READ;
    if (lua_istable(L, VALUE)) {
      lua_pushvalue(L, CHECK_DEPTH);
      lua_pushvalue(L, VALUE);
      lua_call(L, 1, 0);
    }
  }
  lua_pushstring(L, has_write ? "writes" : "reads");
  return 1;
}

/* --- running. `get` may wait, so the whole state of the loop is on the stack ------------------ */

enum {
  AT_OPERATIONS = 1,
  AT_GET,
  AT_APPEND,
  AT_DONE,
  AT_WRITES,
  AT_OWN, /* from a key to its entry in the writes */
  AT_OPERATION,
  AT_KIND,
  AT_KEY,
  AT_VALUE,
  AT_WRITE, /* the key's entry, or nil */
  AT_OLD    /* the key's value before the operation */
};

/* Pushes a list of two or three values of the stack. */
static void push_list(lua_State *L, const int *indexes, int count)
{
  lua_createtable(L, count, 0);
  for (int i = 0; i < count; i++) {
    lua_pushvalue(L, indexes[i]);
    lua_rawseti(L, -2, i + 1);
  }
}

static void finish_read(lua_State *L, lua_Integer place)
{
  if (lua_isnil(L, AT_OLD)) {
    lua_pushlightuserdata(L, nullptr);
    lua_replace(L, AT_OLD);
  }
  push_list(L, (const int[]){AT_KIND, AT_KEY, AT_OLD}, 3);
  value_mark_array(L);
  lua_rawseti(L, AT_DONE, place);
}

static void finish_write(lua_State *L, lua_Integer place)
{
  lua_pushvalue(L, AT_OPERATION);
  lua_rawseti(L, AT_DONE, place);
  if (!lua_isnil(L, AT_WRITE)) {
    lua_pushvalue(L, AT_VALUE);
    lua_rawseti(L, AT_WRITE, 2);
    return;
  }
  lua_pushvalue(L, AT_KEY);
  push_list(L, (const int[]){AT_KEY, AT_VALUE}, 2); // key write
  lua_pushvalue(L, -1);
  lua_rawseti(L, AT_WRITES, (lua_Integer)lua_rawlen(L, AT_WRITES) + 1);
  lua_rawset(L, AT_OWN);
}

/* Finishes a read or an append, once the old value is on the stack. */
static void finish_with_old(lua_State *L, lua_Integer place)
{
  if (kind_of(L, AT_KIND) == READ) {
    finish_read(L, place);
    return;
  }
  lua_pushvalue(L, AT_APPEND);
  lua_pushvalue(L, AT_OLD);
  lua_pushvalue(L, AT_VALUE);
  lua_pushinteger(L, place);
  lua_pushvalue(L, AT_KEY);
  lua_call(L, 4, 1);
  lua_replace(L, AT_VALUE);
  finish_write(L, place);
}

/* Runs the operations after the one at `waiting`. That one, unless it is 0, has just got its old
 * value. */
static int go_on(lua_State *L, [[maybe_unused]] int status, lua_KContext waiting)
{
  if (waiting > 0)
    finish_with_old(L, waiting);
  for (lua_KContext place = waiting + 1;; place++) {
    lua_settop(L, AT_OWN);
    if (lua_geti(L, AT_OPERATIONS, place) == LUA_TNIL)
      break;
    push_items(L, AT_OPERATION);
    lua_pushvalue(L, AT_KEY);
    const bool is_written = lua_rawget(L, AT_OWN) != LUA_TNIL;
    if (kind_of(L, AT_KIND) == WRITE) {
      finish_write(L, place);
      continue;
    }
    if (is_written) {
      lua_rawgeti(L, AT_WRITE, 2);
    } else {
      lua_pushvalue(L, AT_GET);
      lua_pushvalue(L, AT_KEY);
      lua_callk(L, 1, 1, place, go_on);
    }
    finish_with_old(L, place);
  }
  lua_settop(L, AT_WRITES);
  return 2;
}

/* run(operations, get, append): runs operations that have passed `check`. Returns as txn.run. */
static int run(lua_State *L)
{
  enum { USUAL_WRITES = 4 };
  const lua_Integer length = luaL_len(L, AT_OPERATIONS);
  const int count = length < INT_MAX ? (int)length : 0;
  lua_settop(L, AT_APPEND);
  lua_createtable(L, count, 0);
  value_mark_array(L);
  lua_createtable(L, count < USUAL_WRITES ? count : USUAL_WRITES, 0);
  lua_createtable(L, 0, count < USUAL_WRITES ? count : USUAL_WRITES);
  return go_on(L, LUA_OK, 0);
}

int bind_txn(lua_State *L)
{
  static const luaL_Reg functions[] = {{"check", check}, {"run", run}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}

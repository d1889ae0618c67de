/* log_keep.c - the private methods with which durable.keep takes a log from log.new. See
 * lua/hearsay/durable/registry.lua for the first two, and lua/hearsay/durable/log.lua for the rest. */
#include "bind/log.h"
#include "bind/log_data.h"
#include "node/tasks/undo.h"

static int end_undo(lua_State *L, struct undo_object *self, bool is_undone)
{
  struct logs *l = (void *)((char *)self - offsetof(struct logs, undo));
  const int result = log_end(l->log, is_undone);
  state_discharge(L, &l->charged, logs_bytes(l));
  return result;
}

static int keep(lua_State *L)
{
  struct logs *l = logs_check(L);
  bind_check_node(L);
  luaL_argcheck(L, l->disk == nullptr, 1, "expected logs from log.new");
  undo_keep(L, &l->undo, end_undo);
  return 0;
}

static struct logs *check_kept(lua_State *L)
{
  struct logs *l = logs_check(L);
  luaL_argcheck(L, l->undo.is_kept, 1, "expected kept logs");
  return l;
}

static int form(lua_State *L)
{
  lua_settop(L, 2);
  state_require(L, "hearsay.durable.log"); // logs shelf new_form
  lua_insert(L, 1);
  lua_call(L, 2, 1);
  return 1;
}

/* watch(logs, fn): from now on, messages wait for the store after each change. The logs first call
 * fn(key, offset), with the offset of the new entry if there is one. */
static int watch(lua_State *L)
{
  struct logs *l = check_kept(L);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  lua_settop(L, 2);
  l->watcher = luaL_ref(L, LUA_REGISTRYINDEX);
  return 0;
}

/* reset(logs): removes all keys, and tells nobody. */
static int reset(lua_State *L)
{
  struct logs *l = check_kept(L);
  struct log *empty = log_new();
  if (empty == nullptr)
    return luaL_error(L, "out of memory");
  log_free(l->log);
  l->log = empty;
  logs_charge(L, l);
  return 0;
}

/* text(logs, key, from, below, max_bytes): as `read`, but returns the entries as JSON without the
 * brackets of their array, and the offset to read from next. */
static int text(lua_State *L)
{
  const struct logs *l = check_kept(L);
  const struct log_query query = {luaL_checkinteger(L, 3), luaL_checkinteger(L, 4), SIZE_MAX,
                                  (size_t)luaL_checkinteger(L, 5)};
  struct entries_range range;
  if (log_read(l->log, bind_check_slice(L, 2), query, value_scratch(L), &range) != 0)
    return luaL_error(L, "out of memory");
  lua_pushlstring(L, range.text.data, range.text.length);
  lua_pushinteger(L, range.next);
  return 2;
}

/* text_bytes(logs): see log_text_bytes. */
static int text_bytes(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)log_text_bytes(logs_check(L)->log));
  return 1;
}

const luaL_Reg log_keep_methods[] = {{"hearsay.form", form},
                                     {"hearsay.keep", keep},
                                     {"hearsay.reset", reset},
                                     {"hearsay.text", text},
                                     {"hearsay.text_bytes", text_bytes},
                                     {"hearsay.watch", watch},
                                     {nullptr, nullptr}};

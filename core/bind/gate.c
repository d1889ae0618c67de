/* gate.c - the private module hearsay.gate, which connects the store of hearsay.durable to the
 * output gate (node/disk/gate.h). */
#include "node/disk/gate.h"

#include "bind/bind.h"
#include "node/disk/durable.h"
#include "node/disk/reserve.h"
#include "node/intake.h"
#include "node/tasks/undo.h"

/* open(logs, commit, look): see gate_store_open. */
static int open_store(lua_State *L)
{
  struct durable *d = bind_check_disk(L, 1);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  luaL_checktype(L, 3, LUA_TFUNCTION);
  lua_settop(L, 3);
  gate_store_open(L, d);
  return 0;
}

/* add_opaque(): says that the store has an object which does not report its changes. The store then
 * commits after any task has run, and before any message leaves. */
static int add_opaque(lua_State *L)
{
  node_of(L)->gate.store.has_opaque = true;
  return 0;
}

/* change(): call it before a change of the script. Raises error 11 if the disk cannot take it. */
static int change(lua_State *L)
{
  intake_check_disk(L);
  gate_store_change(node_of(L));
  return 0;
}

/* news(): see gate_store_news. */
static int news(lua_State *L)
{
  gate_store_news(node_of(L));
  return 0;
}

/* committed(has_own_change): see gate_store_committed. */
static int committed(lua_State *L)
{
  task_note_effect(node_of(L));
  undo_end(L, false);
  if (node_of(L)->gate.store.log != nullptr)
    gate_store_committed(node_of(L), lua_toboolean(L, 1));
  return 0;
}

/* revert(): says that the script's own classes have gone back to the last commit. */
static int revert(lua_State *L)
{
  gate_store_lose(node_of(L));
  undo_to_commit(L);
  return 0;
}

/* remove(): as `change`, for a removal. See intake_check_removal. */
static int remove_some(lua_State *L)
{
  intake_check_removal(L, RESERVE_REMOVAL_BYTES);
  gate_store_change(node_of(L));
  return 0;
}

/* clear(): the same for the removal of all keys of an object. */
static int clear(lua_State *L)
{
  intake_check_removal(L, RESERVE_CLEAR_BYTES);
  gate_store_change(node_of(L));
  return 0;
}

/* has_room(): whether the disk has room for the next piece of a compaction. */
static int has_room(lua_State *L)
{
  lua_pushboolean(L, reserve_has_room(node_of(L), RESERVE_REMOVAL_BYTES));
  return 1;
}

static struct node *check_store(lua_State *L)
{
  if (node_of(L)->gate.store.log == nullptr)
    luaL_error(L, "the store is not open");
  return node_of(L);
}

static uint64_t check_bytes(lua_State *L, int argument)
{
  const lua_Number bytes = luaL_checknumber(L, argument);
  luaL_argcheck(L, bytes >= 0 && bytes < 1e18, argument, "expected a number of bytes");
  return (uint64_t)bytes;
}

/* key_bytes(key): see wal_key_bytes. */
static int key_bytes(lua_State *L)
{
  const struct wal *w = &check_store(L)->gate.store.log->wal;
  lua_pushinteger(L, (lua_Integer)wal_key_bytes(w, bind_check_slice(L, 1)));
  return 1;
}

/* note_waste(bytes): see reserve_note_waste. */
static int note_waste(lua_State *L)
{
  reserve_note_waste(check_store(L), check_bytes(L, 1));
  return 0;
}

/* is_tight(piece_bytes): see reserve_is_near. */
static int is_tight(lua_State *L)
{
  lua_pushboolean(L, reserve_is_near(node_of(L), check_bytes(L, 1)));
  return 1;
}

/* must_squeeze(): see reserve_must_squeeze. */
static int must_squeeze(lua_State *L)
{
  lua_pushboolean(L, reserve_must_squeeze(check_store(L)));
  return 1;
}

/* can_compact(object_bytes): see reserve_can_compact. */
static int can_compact(lua_State *L)
{
  lua_pushboolean(L, reserve_can_compact(check_store(L), check_bytes(L, 1)));
  return 1;
}

/* hold_writes(): see wal_hold. */
static int hold_writes(lua_State *L)
{
  wal_hold(&check_store(L)->gate.store.log->wal);
  return 0;
}

/* release_writes(): see durable_release. */
static int release_writes(lua_State *L)
{
  durable_release(check_store(L)->gate.store.log);
  return 0;
}

/* rewrite(): see durable_rewrite_now. */
static int rewrite(lua_State *L)
{
  struct node *n = check_store(L);
  durable_rewrite_now(n->gate.store.log);
  reserve_measure_again(n);
  return 0;
}

int bind_gate(lua_State *L)
{
  static const luaL_Reg functions[] = {{"add_opaque", add_opaque},
                                       {"await_load", bind_await_load},
                                       {"can_compact", can_compact},
                                       {"change", change},
                                       {"clear", clear},
                                       {"committed", committed},
                                       {"has_room", has_room},
                                       {"hold_writes", hold_writes},
                                       {"is_tight", is_tight},
                                       {"keep_set", bind_keep_set},
                                       {"key_bytes", key_bytes},
                                       {"must_squeeze", must_squeeze},
                                       {"news", news},
                                       {"note_waste", note_waste},
                                       {"open", open_store},
                                       {"pin_set", bind_pin_set},
                                       {"release_writes", release_writes},
                                       {"remove", remove_some},
                                       {"revert", revert},
                                       {"rewrite", rewrite},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}

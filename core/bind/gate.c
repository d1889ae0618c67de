/* gate.c - the private module hearsay.gate, with which the library's stores use the output gate
 * (node/disk/gate.h). A store opens its log with `gate = false`, because only some of its changes must
 * hold messages back. */
#include "node/disk/gate.h"

#include "bind/bind.h"
#include "node/disk/durable.h"

/* before_send(fn): calls fn before each message of the node. It must not wait. */
static int before_send(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TFUNCTION);
  lua_settop(L, 1);
  gate_add_store(L);
  return 0;
}

/* hold(logs): makes later messages wait until the present changes of the logs are synced. Returns
 * the position of the last change. */
static int hold(lua_State *L)
{
  struct durable *d = bind_check_disk(L, 1);
  gate_note_change(d);
  lua_pushinteger(L, (lua_Integer)d->wal.last);
  return 1;
}

/* note_read(logs, position): see gate_note_read. Returns whether that position is synced. */
static int note_read(lua_State *L)
{
  struct durable *d = bind_check_disk(L, 1);
  const uint64_t position = (uint64_t)luaL_checkinteger(L, 2);
  gate_note_read(d, position);
  lua_pushboolean(L, position <= d->wal.durable);
  return 1;
}

int bind_gate(lua_State *L)
{
  static const luaL_Reg functions[] = {{"before_send", before_send},
                                       {"hold", hold},
                                       {"note_read", note_read},
                                       {"added_version", bind_added_version},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}

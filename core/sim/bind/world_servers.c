/*** The methods of hearsay.world that only clusters of real servers need.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"

/* Returns the server whose id is argument 2. Raises. */
static struct member *check_server(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, m->is_server, 2, "expected a server");
  return m;
}

/*** Sends a control command to the supervisor of a server. The command is not a network message, so
 * it is in neither the journal nor the fingerprint.
 * @tparam string id
 * @tparam string order the command as one line of JSON, see core/sim/supervisor/main/orders.h */
static int instruct(lua_State *L)
{
  struct member *m = check_server(L);
  const struct slice order = bind_check_slice(L, 3);
  luaL_argcheck(L, order.length > 2 && memchr(order.data, '\n', order.length) == nullptr, 3,
                "expected one line of JSON");
  m->vtable->receive(m, order);
  return 0;
}

/*** Treats a server as a client of the other servers. The network's latency, loss and duplication
 * then do not apply to its messages, although world:client_latency can delay them.
 * @tparam string id */
static int make_client(lua_State *L)
{
  check_server(L)->endpoint->kind = ENDPOINT_CLIENT;
  return 0;
}

/*** Delays a client's messages to nodes by exponentially distributed times. The messages keep their
 * order.
 * @tparam string id the client's id
 * @tparam number mean the mean delay in seconds */
static int client_latency(lua_State *L)
{
  struct endpoint *client = world_check_endpoint(L, world_check(L), 2);
  const lua_Number mean = luaL_checknumber(L, 3);
  luaL_argcheck(L, mean >= 0 && mean <= 1e6, 3, "expected 0 to 1,000,000 seconds");
  client->delay_us = (int64_t)(mean * 1e6);
  return 0;
}

/*** Marks a server as spared. No fault affects a message between two spared servers.
 * @tparam string id */
static int spare(lua_State *L)
{
  check_server(L)->endpoint->is_spared = true;
  return 0;
}

/*** Turns off the latency, the bandwidth limits and the loss of the links between servers, or turns
 * them back on.
 * @tparam boolean is_fast true turns them off */
static int fast_network(lua_State *L)
{
  world_check(L)->world->network.is_fast = lua_toboolean(L, 2);
  return 0;
}

const luaL_Reg world_servers_methods[] = {{"client_latency", client_latency},
                                          {"fast_network", fast_network},
                                          {"instruct", instruct},
                                          {"make_client", make_client},
                                          {"spare", spare},
                                          {nullptr, nullptr}};

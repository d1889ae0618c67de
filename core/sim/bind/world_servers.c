/*** The methods of hearsay.world that only clusters of real servers need.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"

/* The server whose id is argument 2. Raises. */
static struct member *check_server(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, m->is_server, 2, "expected a server");
  return m;
}

/*** Gives the supervisor of a server an order. That is no message, so it is neither in the journal
 * nor in the fingerprint.
 * @tparam string id
 * @tparam string order one line of JSON, see core/supervisor/main/orders.h */
static int instruct(lua_State *L)
{
  struct member *m = check_server(L);
  const struct slice order = bind_check_slice(L, 3);
  luaL_argcheck(L, order.length > 2 && memchr(order.data, '\n', order.length) == NULL, 3,
                "expected one line of JSON");
  m->vtable->receive(m, order);
  return 0;
}

/*** Makes a server a client of the others: its messages have no latency, and no fault strikes them.
 * @tparam string id */
static int make_client(lua_State *L)
{
  check_server(L)->endpoint->kind = ENDPOINT_CLIENT;
  return 0;
}

/*** Delays what a client sends to nodes, by times with an exponential distribution. The order stays.
 * @tparam string id of the client
 * @tparam number mean seconds */
static int client_latency(lua_State *L)
{
  struct endpoint *client = world_check_endpoint(L, world_check(L), 2);
  const lua_Number mean = luaL_checknumber(L, 3);
  luaL_argcheck(L, mean >= 0 && mean <= 1e6, 3, "expected 0 to 1,000,000 seconds");
  client->delay_us = (int64_t)(mean * 1e6);
  return 0;
}

/*** Keeps all faults away from the messages between a server and other spared ones.
 * @tparam string id */
static int spare(lua_State *L)
{
  check_server(L)->endpoint->is_spared = 1;
  return 0;
}

/*** Suspends the latency, the bandwidth and the loss of all links, or brings them back.
 * @tparam boolean is_fast */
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
                                          {NULL, NULL}};

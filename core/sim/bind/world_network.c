/*** The methods of hearsay.world that shape the network.
 * @module hearsay.world */
#include "base/hash.h"
#include "bind/bind.h"
#include "sim/bind/world_box.h"

#include <stdlib.h>

#define MAX_LATENCY_US INT64_C(2000000000)

/* --- the shape of the network ---------------------------------------------- */

static int64_t check_latency_us(lua_State *L, int argument)
{
  const int64_t us = bind_check_duration_us(L, argument);
  luaL_argcheck(L, us <= MAX_LATENCY_US, argument, "expected a latency of at most 2,000 seconds");
  return us;
}

/*** Sets the latencies between regions, and the jitter and loss of all messages between servers.
 * @tparam table latencies a matrix: `latencies[a][b]` is the seconds from region a to region b
 * @tparam number jitter the maximum random delay that is added to a message, in seconds
 * @tparam number loss the probability that a message is lost */
static int regions(lua_State *L)
{
  struct links *links = &world_check(L)->world->network.links;
  luaL_checktype(L, 2, LUA_TTABLE);
  const size_t count = (size_t)lua_rawlen(L, 2);
  const lua_Number loss = luaL_checknumber(L, 4);
  luaL_argcheck(L, count <= 10000, 2, "expected at most 10,000 regions");
  luaL_argcheck(L, loss >= 0 && loss <= 1, 4, "expected a probability");
  links->jitter_us = check_latency_us(L, 3);
  links->loss = loss;
  if (links_set_regions(links, count) != 0)
    return luaL_error(L, "out of memory");
  for (size_t i = 0; i < count * count; i++, lua_pop(L, 2)) {
    lua_rawgeti(L, 2, (lua_Integer)(i / count) + 1); // row
    luaL_argcheck(L, lua_istable(L, -1), 2, "expected a list for each region");
    lua_rawgeti(L, -1, (lua_Integer)(i % count) + 1); // row latency
    links->between_us[i] = check_latency_us(L, lua_gettop(L));
  }
  return 0;
}

/*** Puts a node into a region, and limits how fast it sends and receives.
 * @tparam string id
 * @tparam integer region the region's index in the latencies of `regions`; 0 for none
 * @tparam number bandwidth the bytes per second that the node can send; 0 for no limit. A new limit
 *   also applies to messages that are already queued
 * @tparam[opt=0] number download the bytes per second that it can receive; 0 for no limit */
static int uplink(lua_State *L)
{
  struct endpoint *e = world_check_node(L)->endpoint;
  const lua_Integer region = luaL_checkinteger(L, 3);
  const lua_Number bandwidth = luaL_checknumber(L, 4), download = luaL_optnumber(L, 5, 0);
  luaL_argcheck(L, region >= 0, 3, "expected a region from 1, or 0");
  luaL_argcheck(L, bandwidth >= 0, 4, "expected bytes a second");
  luaL_argcheck(L, download >= 0, 5, "expected bytes a second");
  e->uplink.region = (size_t)region;
  e->uplink.in.bytes_per_us = download / 1e6;
  network_set_bandwidth(e, bandwidth / 1e6);
  return 0;
}

/*** Sets the latency of messages from one node to another.
 * @tparam string sender
 * @tparam string receiver
 * @tparam number latency seconds */
static int link_latency(lua_State *L)
{
  struct box *b = world_check(L);
  const uint64_t key =
    links_key(world_check_endpoint(L, b, 2)->index, world_check_endpoint(L, b, 3)->index);
  if (links_set_latency(&b->world->network.links, key, check_latency_us(L, 4)) != 0)
    return luaL_error(L, "out of memory");
  return 0;
}

/* --- large worlds ------------------------------------------------------------ */

/*** Stores one copy of the node ids or the topology for all scripts of a large world. A message
 * then needs only a short reference to the value, however many nodes there are. Call it before any
 * script has received the value.
 * @tparam string field "node_ids" or "topology"
 * @tparam[opt] string text the value as JSON. Without it, the topology links every pair of the
 *   shared ids
 * @treturn ?string the JSON to send in that field in place of the value; nil if the value cannot be
 *   shared */
static int share(lua_State *L)
{
  static const char *const fields[] = {"node_ids", "topology", nullptr};
  struct world *w = world_check(L)->world;
  const bool is_topology = luaL_checkoption(L, 2, nullptr, fields);
  struct json_index *index = is_topology ? &w->shared.topology : &w->shared.ids;
  if (is_topology && lua_isnoneornil(L, 3)) {
    w->shared.is_total = w->shared.ids.has_reference;
    lua_pushstring(L, w->shared.is_total ? SHARED_TOTAL : nullptr);
    return 1;
  }
  const struct slice text = bind_check_slice(L, 3);
  if (!w->network.options.is_large || index->items != nullptr || json_index_take(index, text) != 0)
    return 0;
  w->network.fingerprint = hash_bytes(text.data, text.length, w->network.fingerprint);
  lua_pushliteral(L, JSON_INDEX_REFERENCE);
  return 1;
}

/*** Stores one copy of the nodes' regions, in which all scripts of the world look them up.
 * @tparam string text a JSON object from each node's id to its region
 * @treturn boolean false if it cannot be shared, as when an id needs an escape in JSON */
static int share_regions(lua_State *L)
{
  struct json_index *index = &world_check(L)->world->regions;
  const struct slice text = bind_check_slice(L, 2);
  lua_pushboolean(L, index->items == nullptr && json_index_take(index, text) == 0);
  return 1;
}

/* Checks that the Lua list at index `argument` has only known node ids, and raises an error
 * otherwise. Unless `w` is NULL, it also marks those nodes as senders or receivers of that wall,
 * according to `role`. */
static void mark_roles(lua_State *L, int argument, struct wall *w, unsigned char role)
{
  struct box *b = world_check(L);
  luaL_checktype(L, argument, LUA_TTABLE);
  for (lua_Integer i = 1; lua_rawgeti(L, argument, i) != LUA_TNIL; i++) {
    const struct endpoint *e = world_check_endpoint(L, b, lua_gettop(L));
    if (w != nullptr)
      w->roles[e->index] |= role;
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
}

/*** Adds a wall, which cuts every link from a set of senders to a set of receivers. Its memory
 * grows with the number of nodes, not of links.
 * @tparam {string,...} receivers
 * @tparam {string,...} senders
 * @treturn integer the wall's number, for `remove_wall` */
static int wall(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  mark_roles(L, 2, nullptr, 0);
  mark_roles(L, 3, nullptr, 0);
  struct wall *w = walls_add(&n->walls, n->count);
  if (w == nullptr)
    return luaL_error(L, "out of memory");
  mark_roles(L, 2, w, WALL_RECEIVER);
  mark_roles(L, 3, w, WALL_SENDER);
  lua_pushinteger(L, w->number);
  return 1;
}

static enum network_fault check_weak_fault(lua_State *L, int index)
{
  static const char *const names[] = {"loss", "spike", nullptr};
  return luaL_checkoption(L, index, nullptr, names) == 0 ? NETWORK_LOSS : NETWORK_SPIKE;
}

/*** Injects a fault only into the messages from a set of senders to a set of receivers.
 * @tparam string name loss or spike
 * @tparam number amount the probability of a loss, or the added latency of a spike as a multiple of
 *   the usual latency. All active `weaken` faults of this name use the latest amount
 * @tparam {string,...} receivers
 * @tparam {string,...} senders
 * @treturn integer a number for `restore` */
static int weaken(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  const enum network_fault fault = check_weak_fault(L, 2);
  const lua_Number amount = luaL_checknumber(L, 3);
  luaL_argcheck(L, amount >= 0 && amount <= (fault == NETWORK_SPIKE ? 1e6 : 1), 3,
                "expected a probability from 0 to 1, or for spike a multiple of the latency");
  mark_roles(L, 4, nullptr, 0);
  mark_roles(L, 5, nullptr, 0);
  struct wall *w = walls_add(&n->weak[fault], n->count);
  if (w == nullptr)
    return luaL_error(L, "out of memory");
  mark_roles(L, 4, w, WALL_RECEIVER);
  mark_roles(L, 5, w, WALL_SENDER);
  n->weak_faults[fault] = amount;
  lua_pushinteger(L, w->number);
  return 1;
}

/*** Ends a fault that `weaken` has injected.
 * @tparam string name loss or spike
 * @tparam integer number the result of `weaken`
 * @treturn integer how many messages the fault has affected */
static int restore(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  struct walls *weak = &n->weak[check_weak_fault(L, 2)];
  lua_pushinteger(L, (lua_Integer)walls_remove(weak, luaL_checkinteger(L, 3)));
  return 1;
}

/*** Removes a wall.
 * @tparam integer number the result of `wall`
 * @treturn integer how many messages the wall has dropped */
static int remove_wall(lua_State *L)
{
  struct walls *walls = &world_check(L)->world->network.walls;
  lua_pushinteger(L, (lua_Integer)walls_remove(walls, luaL_checkinteger(L, 2)));
  return 1;
}

const luaL_Reg world_network_methods[] = {{"link_latency", link_latency},
                                          {"regions", regions},
                                          {"remove_wall", remove_wall},
                                          {"share", share},
                                          {"share_regions", share_regions},
                                          {"uplink", uplink},
                                          {"wall", wall},
                                          {"weaken", weaken},
                                          {"restore", restore},
                                          {nullptr, nullptr}};

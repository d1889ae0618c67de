/*** The methods of hearsay.world that shape the network and measure its traffic.
 * @module hearsay.world */
#include "base/hash.h"
#include "bind/bind.h"
#include "sim/bind/world_box.h"
#include "sim/observers/traffic.h"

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
 * @tparam table latencies for each region a list of the seconds that a message takes to each region
 * @tparam number jitter each message takes from 0 to this many seconds longer
 * @tparam number loss a probability */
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
 * @tparam integer region its place in the latencies of `regions`; 0 for none
 * @tparam number bandwidth bytes a second; 0 for no limit. A new limit also holds for the messages
 *   that wait under an earlier one
 * @tparam[opt=0] number download the same for what it receives */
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

/* --- traffic ----------------------------------------------------------------- */

/*** Begins to measure the traffic, and to follow the values of clients. Call it once.
 * @tparam {string,...} ids of all nodes. The results name nodes by their places in this list
 * @tparam string giving_type the type of the requests that give a node a value, an integer
 * @tparam integer payload bytes that each value adds to a message between servers */
static int measure(lua_State *L)
{
  struct box *b = world_check(L);
  struct network *n = &b->world->network;
  luaL_checktype(L, 2, LUA_TTABLE);
  const struct slice giving_type = bind_check_slice(L, 3);
  const lua_Integer payload = luaL_checkinteger(L, 4);
  const size_t count = (size_t)lua_rawlen(L, 2);
  luaL_argcheck(L, payload >= 0, 4, "expected bytes");
  luaL_argcheck(L, n->traffic == NULL, 1, "this world measures already");
  n->traffic = traffic_new(count, giving_type, (uint64_t)payload);
  if (n->traffic == NULL)
    return luaL_error(L, "out of memory");
  for (size_t place = 1; place <= count; place++, lua_pop(L, 1)) {
    lua_rawgeti(L, 2, (lua_Integer)place);
    world_check_endpoint(L, b, lua_gettop(L))->place = place;
  }
  return 0;
}

static const struct traffic *check_traffic(lua_State *L)
{
  const struct traffic *t = world_check(L)->world->network.traffic;
  luaL_argcheck(L, t != NULL, 1, "call world:measure first");
  return t;
}

/* Appends a list of integers to the list at the top. */
static void append_row(lua_State *L, const uint64_t *row, int count)
{
  lua_createtable(L, count, 0);
  for (int i = 0; i < count; i++) {
    lua_pushinteger(L, (lua_Integer)row[i]);
    lua_rawseti(L, -2, i + 1);
  }
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
}

static void push_loads(lua_State *L, const struct traffic *t)
{
  lua_newtable(L);
  for (const struct load *l = t->loads + 1; l <= t->loads + t->carriers.nodes; l++)
    append_row(L, (uint64_t[]){l->sent, l->received, l->sent_bytes, l->received_bytes}, 4);
}

static void push_links(lua_State *L, const struct traffic *t)
{
  lua_newtable(L);
  for (const struct used_link *l = t->links; l != NULL; l = l->next)
    append_row(L, (uint64_t[]){l->a, l->b, l->messages, l->carrying}, 4);
}

static void push_changes(lua_State *L, const struct traffic *t)
{
  struct change c;
  lua_newtable(L);
  for (size_t at = 0; at < t->changes.length; at += sizeof c) {
    memcpy(&c, t->changes.data + at, sizeof c);
    append_row(L, (uint64_t[]){c.place, (uint64_t)c.at_us}, 2);
  }
}

static void push_values(lua_State *L, const struct carriers *c)
{
  lua_newtable(L);
  for (const struct carried_value *v = c->first; v != NULL; v = v->next)
    append_row(L, (uint64_t[]){(uint64_t)v->integer, v->origin + 1, (uint64_t)v->born_us}, 3);
}

static void push_fields(lua_State *L, const struct carriers *c)
{
  lua_newtable(L);
  for (int i = 0; i < CARRIERS_FIELDS; i++) {
    const struct carrier_field *f = &c->fields[i];
    if (f->is_used)
      append_row(L, (uint64_t[]){(uint64_t)1 << i, f->type, (uint64_t)f->is_list, f->values}, 4);
  }
}

/*** The traffic so far, as lists of rows of integers. Times are as `now_us` has them.
 *
 * - loads: for each node {messages sent, received, bytes sent, received}
 * - links: {node, node, messages that arrived, those of them that seemed to have values}
 * - changes: {node, time}; a node is killed and started in turns
 * - values: {value, the node that got it from a client, time}
 * - fields: those of messages that may carry values: {its bit in a mask, a hash of the type of the
 *   message, 1 for a list or else 0, how many values it has carried}. Nil if values could not be
 *   followed
 * @treturn table */
static int traffic(lua_State *L)
{
  const struct traffic *t = check_traffic(L);
  lua_createtable(L, 0, 5);
  push_loads(L, t);
  lua_setfield(L, -2, "loads");
  push_links(L, t);
  lua_setfield(L, -2, "links");
  push_changes(L, t);
  lua_setfield(L, -2, "changes");
  push_values(L, &t->carriers);
  lua_setfield(L, -2, "values");
  if (!t->carriers.is_broken) {
    push_fields(L, &t->carriers);
    lua_setfield(L, -2, "fields");
  }
  return 1;
}

static void set_integer(lua_State *L, const char *field, uint64_t value)
{
  lua_pushinteger(L, (lua_Integer)value);
  lua_setfield(L, -2, field);
}

static int compare_times(const void *left, const void *right)
{
  const int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
  return (a > b) - (a < b);
}

/* Sorts some times, and pushes them as a list. */
static void push_sorted(lua_State *L, int64_t *times, size_t count)
{
  qsort(times, count, sizeof *times, compare_times);
  lua_createtable(L, (int)count, 0);
  for (size_t i = 0; i < count; i++) {
    lua_pushinteger(L, times[i]);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
}

/* Sets `times` and `senders` in the table at the top. */
static void set_way(lua_State *L, const struct arrival *way, size_t nodes)
{
  lua_createtable(L, (int)nodes, 0);
  lua_createtable(L, (int)nodes, 0); // result times senders
  for (size_t i = 0; i < nodes; i++) {
    if (way[i].at_us == 0) {
      lua_pushboolean(L, 0);
      lua_pushboolean(L, 0);
    } else {
      lua_pushinteger(L, way[i].at_us);
      lua_pushinteger(L, (lua_Integer)way[i].from + 1);
    } // result times senders time sender
    lua_rawseti(L, -3, (lua_Integer)i + 1);
    lua_rawseti(L, -3, (lua_Integer)i + 1);
  }
  lua_setfield(L, -3, "senders");
  lua_setfield(L, -2, "times"); // result
}

/*** How some fields of messages brought a value to the nodes.
 * @tparam integer value one of `values`, see `traffic`
 * @tparam integer mask the sum of the fields' bits
 * @tparam[opt=false] boolean by_node also return `times` and `senders`: for each node when the
 *   value first came and from which node, or false
 * @treturn[1] table `took`, the microseconds until each node that it reached, in order; `hops`, the
 *   most that it took to a node; `copies`, how often it arrived; `teachers`, the mask of the fields
 *   that were first at some node
 * @treturn[2] nil if a node sent the value before these fields brought it there */
static int trace(lua_State *L)
{
  const struct carriers *c = &check_traffic(L)->carriers;
  const struct carried_value *v = carriers_find(c, luaL_checkinteger(L, 2));
  const uint32_t mask = (uint32_t)luaL_checkinteger(L, 3);
  const int by_node = lua_toboolean(L, 4);
  if (v == NULL)
    return luaL_argerror(L, 2, "expected a value that a client has given");
  struct arrival *way = lua_newuserdatauv(L, c->nodes * sizeof *way, 0);
  int64_t *took = lua_newuserdatauv(L, c->nodes * sizeof *took, 0);
  uint32_t teachers = 0, hops = 0;
  uint64_t copies = 0;
  size_t reached = 0;
  if (carriers_trace(c, v, mask, way, &teachers) != 0)
    return 0;
  for (size_t i = 0; i < c->nodes; i++) {
    if (way[i].at_us != 0)
      took[reached++] = way[i].at_us - v->born_us;
    hops = way[i].hops > hops ? way[i].hops : hops;
  }
  for (int i = 0; i < CARRIERS_FIELDS; i++)
    copies += mask >> i & 1 ? v->copies[i] : 0;
  lua_createtable(L, 0, 8);
  push_sorted(L, took, reached);
  lua_setfield(L, -2, "took");
  set_integer(L, "hops", hops);
  set_integer(L, "copies", copies);
  set_integer(L, "teachers", teachers);
  if (by_node)
    set_way(L, way, c->nodes);
  return 1;
}

/*** When some fields of messages first brought each value to a node, in order.
 * @tparam integer place of the node
 * @tparam integer mask the sum of the fields' bits
 * @treturn {integer,...} */
static int arrivals(lua_State *L)
{
  const struct carriers *c = &check_traffic(L)->carriers;
  const lua_Integer place = luaL_checkinteger(L, 2);
  const uint32_t mask = (uint32_t)luaL_checkinteger(L, 3);
  luaL_argcheck(L, place >= 1 && (lua_Unsigned)place <= c->nodes, 2, "expected a node's place");
  int64_t *times = lua_newuserdatauv(L, c->by_integer.count * sizeof *times, 0);
  size_t count = 0;
  for (const struct carried_value *v = c->first; v != NULL; v = v->next)
    if ((times[count] = carriers_first_us(v, mask, (size_t)place - 1)) != 0)
      count++;
  push_sorted(L, times, count);
  return 1;
}

/* --- large worlds ------------------------------------------------------------ */

/*** Gives the scripts of a large world the ids or the topology, before any of them has got it.
 * Messages then need only a few bytes for it, however many nodes there are.
 * @tparam string field "node_ids" or "topology"
 * @tparam[opt] string text the value as JSON. Without it, the topology links all shared ids
 * @treturn ?string JSON that stands for the value in that field; nil if it cannot be shared */
static int share(lua_State *L)
{
  static const char *const fields[] = {"node_ids", "topology", NULL};
  struct world *w = world_check(L)->world;
  const int is_topology = luaL_checkoption(L, 2, NULL, fields);
  struct json_index *index = is_topology ? &w->shared.topology : &w->shared.ids;
  if (is_topology && lua_isnoneornil(L, 3)) {
    w->shared.is_total = w->shared.ids.has_reference;
    lua_pushstring(L, w->shared.is_total ? SHARED_TOTAL : NULL);
    return 1;
  }
  const struct slice text = bind_check_slice(L, 3);
  if (!w->network.options.is_large || index->items != NULL || json_index_take(index, text) != 0)
    return 0;
  w->network.fingerprint = hash_bytes(text.data, text.length, w->network.fingerprint);
  lua_pushliteral(L, JSON_INDEX_REFERENCE);
  return 1;
}

/* Checks the ids in the list at `argument`. If there is a wall, gives them a role in it. Raises. */
static void mark_roles(lua_State *L, int argument, struct wall *w, unsigned char role)
{
  struct box *b = world_check(L);
  luaL_checktype(L, argument, LUA_TTABLE);
  for (lua_Integer i = 1; lua_rawgeti(L, argument, i) != LUA_TNIL; i++) {
    const struct endpoint *e = world_check_endpoint(L, b, lua_gettop(L));
    if (w != NULL)
      w->roles[e->index] |= role;
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
}

/*** Cuts all links from some nodes to others at once, in memory that grows only with the nodes.
 * @tparam {string,...} receivers
 * @tparam {string,...} senders
 * @treturn integer the number of this wall */
static int wall(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  mark_roles(L, 2, NULL, 0);
  mark_roles(L, 3, NULL, 0);
  struct wall *w = walls_add(&n->walls, n->count);
  if (w == NULL)
    return luaL_error(L, "out of memory");
  mark_roles(L, 2, w, WALL_RECEIVER);
  mark_roles(L, 3, w, WALL_SENDER);
  lua_pushinteger(L, w->number);
  return 1;
}

static enum network_fault check_weak_fault(lua_State *L, int index)
{
  static const char *const names[] = {"loss", "spike", NULL};
  return luaL_checkoption(L, index, NULL, names) == 0 ? NETWORK_LOSS : NETWORK_SPIKE;
}

/*** Sets a fault only for the messages from some servers to some others.
 * @tparam string name loss or spike
 * @tparam number amount as for `fault`; it also holds for the other links that have this fault
 * @tparam {string,...} receivers
 * @tparam {string,...} senders
 * @treturn integer a number for `restore` */
static int weaken(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  const enum network_fault fault = check_weak_fault(L, 2);
  const lua_Number amount = luaL_checknumber(L, 3);
  luaL_argcheck(L, amount >= 0 && amount <= (fault == NETWORK_SPIKE ? 1e6 : 1), 3,
                "expected a probability, 0 to 1, or for spike a part from 0");
  mark_roles(L, 4, NULL, 0);
  mark_roles(L, 5, NULL, 0);
  struct wall *w = walls_add(&n->weak[fault], n->count);
  if (w == NULL)
    return luaL_error(L, "out of memory");
  mark_roles(L, 4, w, WALL_RECEIVER);
  mark_roles(L, 5, w, WALL_SENDER);
  n->weak_faults[fault] = amount;
  lua_pushinteger(L, w->number);
  return 1;
}

/*** Ends what `weaken` has begun.
 * @tparam string name of the fault
 * @tparam integer number
 * @treturn integer the messages that it has struck */
static int restore(lua_State *L)
{
  struct network *n = &world_check(L)->world->network;
  struct walls *weak = &n->weak[check_weak_fault(L, 2)];
  lua_pushinteger(L, (lua_Integer)walls_remove(weak, luaL_checkinteger(L, 3)));
  return 1;
}

/*** Removes a wall.
 * @tparam integer number
 * @treturn integer the messages that it has lost */
static int remove_wall(lua_State *L)
{
  struct walls *walls = &world_check(L)->world->network.walls;
  lua_pushinteger(L, (lua_Integer)walls_remove(walls, luaL_checkinteger(L, 2)));
  return 1;
}

const luaL_Reg world_network_methods[] = {{"arrivals", arrivals},
                                          {"link_latency", link_latency},
                                          {"measure", measure},
                                          {"regions", regions},
                                          {"remove_wall", remove_wall},
                                          {"share", share},
                                          {"trace", trace},
                                          {"traffic", traffic},
                                          {"uplink", uplink},
                                          {"wall", wall},
                                          {"weaken", weaken},
                                          {"restore", restore},
                                          {NULL, NULL}};

/*** The methods of hearsay.world that measure the messages between servers.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"
#include "sim/observers/traffic.h"

#include <stdlib.h>

/*** Starts to measure the traffic, and to trace the values that clients give to nodes. Call it
 * once.
 * @tparam {string,...} ids the ids of all nodes. The results identify a node by its index in this
 *   list
 * @tparam string giving_type the type of the client requests that give a node a value. Values are
 *   integers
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
  luaL_argcheck(L, n->traffic == nullptr, 1, "this world measures already");
  n->traffic = traffic_new(count, giving_type, (uint64_t)payload);
  if (n->traffic == nullptr)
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
  luaL_argcheck(L, t != nullptr, 1, "call world:measure first");
  return t;
}

/* Appends a list of integers to the list at the top of the stack. */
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
  for (const struct used_link *l = t->links; l != nullptr; l = l->next)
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
  for (const struct carried_value *v = c->first; v != nullptr; v = v->next)
    append_row(L, (uint64_t[]){(uint64_t)v->integer, v->origin + 1, (uint64_t)v->given_us}, 3);
}

static void push_fields(lua_State *L, const struct carriers *c)
{
  lua_newtable(L);
  for (int i = 0; i < CARRIERS_FIELDS; i++) {
    const struct carrier_field *f = &c->fields[i];
    if (f->is_used)
      append_row(
        L, (uint64_t[]){(uint64_t)1 << i, f->type, (uint64_t)f->is_list, f->values, f->beside}, 5);
  }
}

/*** Returns the traffic so far. Most fields are lists of rows of integers. A node is
 * given by its index in the list that world:measure got, and times are on the clock of `now_us`.
 *
 * - loads: for each node, {messages sent, messages received, bytes sent, bytes received}
 * - links: {node, node, messages that arrived, how many of them seemed to carry values}
 * - changes: {node, time} for each kill and restart, and for world:power_off of a killed program
 * - values: {value, the node that got it from a client, time}
 * - fields: for each message field that may carry values, {its bit in a mask, a hash of the message
 *   type, 1 for a list or else 0, how many values it has carried, the mask of the fields that have
 *   shared a message with it}. Nil if the values could not be traced
 * - network_us: the sum of the times that the messages in `links` were in the network
 * - problem: why the values could not be traced: "out-of-memory", "unreadable-message",
 *   "unclear-values" or "too-many-fields"
 * @treturn table */
static int traffic(lua_State *L)
{
  static const char *const problems[] = {[CARRIERS_NO_MEMORY] = "out-of-memory",
                                         [CARRIERS_UNREADABLE] = "unreadable-message",
                                         [CARRIERS_UNCLEAR_VALUES] = "unclear-values",
                                         [CARRIERS_TOO_MANY_FIELDS] = "too-many-fields"};
  const struct traffic *t = check_traffic(L);
  lua_createtable(L, 0, 5);
  push_loads(L, t);
  lua_setfield(L, -2, "loads");
  push_links(L, t);
  lua_setfield(L, -2, "links");
  lua_pushinteger(L, (lua_Integer)t->network_us);
  lua_setfield(L, -2, "network_us");
  push_changes(L, t);
  lua_setfield(L, -2, "changes");
  push_values(L, &t->carriers);
  lua_setfield(L, -2, "values");
  if (t->carriers.problem == CARRIERS_OK) {
    push_fields(L, &t->carriers);
    lua_setfield(L, -2, "fields");
  } else {
    lua_pushstring(L, problems[t->carriers.problem]);
    lua_setfield(L, -2, "problem");
  }
  return 1;
}

static int compare_times(const void *left, const void *right)
{
  const int64_t a = *(const int64_t *)left, b = *(const int64_t *)right;
  return (a > b) - (a < b);
}

/* Sorts `times` in place, and pushes them as a list. */
static void push_sorted(lua_State *L, int64_t *times, size_t count)
{
  qsort(times, count, sizeof *times, compare_times);
  lua_createtable(L, (int)count, 0);
  for (size_t i = 0; i < count; i++) {
    lua_pushinteger(L, times[i]);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
}

static void set_item(lua_State *L, int list, size_t index, bool is_reached, int64_t value)
{
  if (is_reached)
    lua_pushinteger(L, value);
  else
    lua_pushboolean(L, 0);
  lua_rawseti(L, list, (lua_Integer)index + 1);
}

/* Sets `times`, `senders`, `network_us`, `paused_us` and `ids` in the table at the top of the stack. Each is a list by
 * node, with false for a node that the value did not reach. */
static void set_paths(lua_State *L, const struct reached *paths, size_t nodes)
{
  const int result = lua_gettop(L);
  for (int i = 0; i < 5; i++)
    lua_createtable(L, (int)nodes, 0); // result times senders network_us paused_us ids
  for (size_t i = 0; i < nodes; i++) {
    const struct arrival a = paths[i].arrival;
    set_item(L, result + 1, i, a.at_us != 0, a.at_us);
    set_item(L, result + 2, i, a.at_us != 0, (int64_t)a.from + 1);
    set_item(L, result + 3, i, a.at_us != 0, a.network_us);
    set_item(L, result + 4, i, a.at_us != 0, a.paused_us);
    set_item(L, result + 5, i, a.at_us != 0, a.id);
  }
  lua_setfield(L, result, "ids");
  lua_setfield(L, result, "paused_us");
  lua_setfield(L, result, "network_us");
  lua_setfield(L, result, "senders");
  lua_setfield(L, result, "times"); // result
}

/*** Traces how a value reached the nodes, assuming that the message fields in `mask` carry the
 * values.
 * @tparam integer value a value that a client has given to a node
 * @tparam integer mask the sum of the fields' bits, which world:traffic lists in `fields`
 * @tparam[opt=false] boolean by_node whether to also return the lists `times`, `senders`,
 *   `network_us`, `paused_us` and `ids`. They say for each node when the value first arrived, from
 *   which node, how long that message was in the network, how long it then waited for a paused
 *   node, and its id. A node that the value did not reach has false
 * @treturn[1] table `took`: the microseconds until the value reached each node, in ascending order.
 *   `hops`: the largest number of hops to a node. `copies`: how often the value arrived.
 *   `teachers`: the mask of the fields that were the first to bring it to some node
 * @treturn[2] nil if the mask cannot be right, because a node sent the value before these fields
 *   had brought it to that node */
static int trace(lua_State *L)
{
  const struct carriers *c = &check_traffic(L)->carriers;
  const struct carried_value *v = carriers_find(c, luaL_checkinteger(L, 2));
  const uint32_t mask = (uint32_t)luaL_checkinteger(L, 3);
  const int by_node = lua_toboolean(L, 4);
  if (v == nullptr)
    return luaL_argerror(L, 2, "expected a value that a client has given");
  struct reached *paths = state_push_array(L, c->nodes, sizeof *paths);
  int64_t *took = state_push_array(L, c->nodes, sizeof *took);
  uint32_t first_fields = 0, hops = 0;
  uint64_t copies = 0;
  size_t reached = 0;
  if (carriers_trace(c, v, mask, paths, &first_fields) != 0)
    return 0;
  for (size_t i = 0; i < c->nodes; i++) {
    if (paths[i].arrival.at_us != 0)
      took[reached++] = paths[i].arrival.at_us - v->given_us;
    hops = paths[i].hops > hops ? paths[i].hops : hops;
  }
  for (int i = 0; i < CARRIERS_FIELDS; i++)
    copies += mask >> i & 1 ? v->copies[i] : 0;
  lua_createtable(L, 0, 8);
  push_sorted(L, took, reached);
  lua_setfield(L, -2, "took");
  set_integer(L, "hops", hops);
  set_count(L, "copies", copies);
  set_integer(L, "teachers", first_fields);
  if (by_node)
    set_paths(L, paths, c->nodes);
  return 1;
}

/*** Returns the time at which each value first reached one node in a message from another node, in
 * ascending order.
 * @tparam integer place the node's index in the list that world:measure got
 * @tparam integer mask the message fields that carry values, as the sum of their bits
 * @treturn {integer,...} */
static int arrivals(lua_State *L)
{
  const struct carriers *c = &check_traffic(L)->carriers;
  const lua_Integer place = luaL_checkinteger(L, 2);
  const uint32_t mask = (uint32_t)luaL_checkinteger(L, 3);
  luaL_argcheck(L, place >= 1 && (lua_Unsigned)place <= c->nodes, 2, "expected a node's place");
  int64_t *times = state_push_array(L, c->by_integer.count, sizeof *times);
  size_t count = 0;
  for (const struct carried_value *v = c->first; v != nullptr; v = v->next)
    if ((times[count] = carriers_first_us(v, mask, (size_t)place - 1)) != 0)
      count++;
  push_sorted(L, times, count);
  return 1;
}

/*** Returns how long a value waited in a node after a dropped message that may have delayed it.
 * @tparam integer from the node's index, see `measure`
 * @tparam integer to the index of the next node, which got the value from `from`
 * @tparam integer got_us when the value reached `from`
 * @tparam integer sent_us when `from` sent the copy that reached `to`
 * @treturn integer microseconds, at most `sent_us - got_us` */
static int stalled_us(lua_State *L)
{
  const struct traffic *t = check_traffic(L);
  const size_t from = (size_t)luaL_checkinteger(L, 2), to = (size_t)luaL_checkinteger(L, 3);
  const int64_t got_us = luaL_checkinteger(L, 4), sent_us = luaL_checkinteger(L, 5);
  luaL_argcheck(L, got_us >= 0 && got_us <= sent_us, 4, "expected a time from 0 to sent_us");
  lua_pushinteger(L, stalls_duration_us(&t->stalls, from - 1, to - 1, got_us, sent_us));
  return 1;
}

/*** Returns what had woken the task of a script that sent a message.
 * @tparam integer id the message's id, see `trace`
 * @treturn ?table nil if that is unknown. `kind` is "message", "periodic-timer", "timer", "sleep",
 *   "reply", "rpc-timeout" or "condition-timeout". `name` is the type of the message, or the file
 *   of a wait in one of the script's modules. `line` is 0 in the library. `duration_us` is the
 *   period, delay or time-out. `count` waits in a row began at that place, the first at `first_us`
 *   and the last at `began_us`. A loop's previous row of waits there lasted from
 *   `previous_from_us` to `previous_to_us`; both are 0 if there was none */
static int wake(lua_State *L)
{
  static const char *const kinds[WAKE_KINDS] = {[WAKE_MESSAGE] = "message",
                                                [WAKE_PERIODIC_TIMER] = "periodic-timer",
                                                [WAKE_TIMER] = "timer",
                                                [WAKE_SLEEP] = "sleep",
                                                [WAKE_REPLY] = "reply",
                                                [WAKE_RPC_TIME_OUT] = "rpc-timeout",
                                                [WAKE_CONDITION_TIME_OUT] = "condition-timeout"};
  const struct wakes *w = &world_check(L)->world->wakes;
  const struct wake *found = wakes_find(w, (uint64_t)luaL_checkinteger(L, 2));
  if (found == nullptr)
    return 0;
  lua_createtable(L, 0, 7);
  lua_pushstring(L, kinds[found->kind]);
  lua_setfield(L, -2, "kind");
  lua_pushstring(L, wakes_name(w, found)); /* NULL gives nil */
  lua_setfield(L, -2, "name");
  set_integer(L, "line", found->line);
  set_integer(L, "count", found->count);
  set_count(L, "duration_us", (uint64_t)found->duration_us);
  set_count(L, "began_us", (uint64_t)found->began_us);
  set_count(L, "first_us", (uint64_t)found->first_us);
  set_count(L, "previous_from_us", (uint64_t)found->previous_from_us);
  set_count(L, "previous_to_us", (uint64_t)found->previous_to_us);
  return 1;
}

/* Sets a field for each class of message, with its count, in the table at the top of the stack. */
static void set_classes(lua_State *L, struct message_classes classes)
{
  static const char *const names[MESSAGE_CLASSES] = {[MESSAGE_NEW] = "new",
                                                     [MESSAGE_DUPLICATE] = "duplicate",
                                                     [MESSAGE_SENT_BACK] = "sent_back",
                                                     [MESSAGE_RESENT] = "resent",
                                                     [MESSAGE_WITHOUT_VALUES] = "without_values"};
  for (int i = 0; i < MESSAGE_CLASSES; i++)
    set_count(L, names[i], classes.counts[i]);
  lua_pushboolean(L, classes.has_lookalikes);
  lua_setfield(L, -2, "has_lookalikes");
  if (classes.soonest_repeat_us != INT64_MAX)
    set_count(L, "resent_after_us", (uint64_t)classes.soonest_repeat_us);
}

/*** Counts the messages between servers so far by type, in no particular order. Each row has:
 *
 * - name: the type; absent in the row that sums up a route's types after its first hundred
 * - route: "nodes", "service" (to or from a service), or "self" (from a node to itself)
 * - sent, delivered: a message that the network duplicates counts once
 * - replies: the delivered messages between two nodes that had an `in_reply_to`
 *
 * With a mask, a row also divides the delivered messages between two nodes into `new`, `resent`,
 * `sent_back`, `duplicate` and `without_values`. `has_lookalikes` is true if a message without
 * values had a number that looks like a client's value, in a field outside the mask.
 * `resent_after_us` is the shortest time after which a value was resent, if that is known.
 * @tparam[opt] integer mask the sum of the bits of the fields that hold values, see `traffic`
 * @treturn ?{table,...} nil if memory ran out */
static int message_types(lua_State *L)
{
  static const char *const routes[MESSAGE_ROUTES] = {
    [ROUTE_NODES] = "nodes", [ROUTE_SERVICE] = "service", [ROUTE_SELF] = "self"};
  const struct traffic *t = check_traffic(L);
  const bool has_mask = !lua_isnoneornil(L, 2);
  const uint32_t mask = (uint32_t)luaL_optinteger(L, 2, 0);
  if (t->types.is_broken)
    return 0;
  lua_newtable(L);
  for (const struct message_type *type = t->types.first; type != nullptr; type = type->next) {
    lua_newtable(L); // rows row
    if (!type->is_rest) {
      lua_pushlstring(L, type->name, type->name_length);
      lua_setfield(L, -2, "name");
    }
    lua_pushstring(L, routes[type->route]);
    lua_setfield(L, -2, "route");
    set_count(L, "sent", type->sent);
    set_count(L, "delivered", type->delivered);
    set_count(L, "replies", type->replies);
    if (has_mask && type->route == ROUTE_NODES)
      set_classes(L, message_types_classify(type, &t->carriers, mask));
    lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1); // rows
  }
  return 1;
}

const luaL_Reg world_traffic_methods[] = {{"arrivals", arrivals},
                                          {"measure", measure},
                                          {"message_types", message_types},
                                          {"stalled_us", stalled_us},
                                          {"trace", trace},
                                          {"traffic", traffic},
                                          {"wake", wake},
                                          {nullptr, nullptr}};

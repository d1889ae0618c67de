/* hearsay.tracer: finds the message fields that carry the clients' values, as a world does while it
 * measures (sim/observers/carriers.h). A tracer gets the messages from a journal, so it also works
 * for a stored run. A node is given by its index, starting at 1. All times must be above 0. */
#include "sim/bind/modules.h"
#include "sim/observers/carriers.h"

#define TRACER_TYPE "hearsay.tracer"

static struct carriers *check_tracer(lua_State *L)
{
  return luaL_checkudata(L, 1, TRACER_TYPE);
}

static size_t check_node(lua_State *L, const struct carriers *c, int index)
{
  const lua_Integer place = luaL_checkinteger(L, index);
  luaL_argcheck(L, place >= 1 && (lua_Unsigned)place <= c->nodes, index, "expected a node's index");
  return (size_t)place - 1;
}

/*** Creates a tracer.
 * @tparam integer nodes the number of nodes
 * @tparam string giving_type the type of the client requests that give a node a value */
static int new_tracer(lua_State *L)
{
  const lua_Integer nodes = luaL_checkinteger(L, 1);
  const struct slice giving_type = bind_check_slice(L, 2);
  luaL_argcheck(L, nodes >= 1, 1, "expected at least one node");
  carriers_init(lua_newuserdatauv(L, sizeof(struct carriers), 0), (size_t)nodes, giving_type);
  luaL_setmetatable(L, TRACER_TYPE);
  return 1;
}

/*** Takes a client's request that has reached a node.
 * @tparam string message its JSON text
 * @tparam integer to
 * @tparam integer arrived_us */
static int give(lua_State *L)
{
  struct carriers *c = check_tracer(L);
  carriers_give(c, bind_check_slice(L, 2), check_node(L, c, 3), luaL_checkinteger(L, 4));
  return 0;
}

/*** Takes a message between two nodes. Pass the messages in the order of their arrival, and then
 * those that never arrived.
 * @tparam string message its JSON text
 * @tparam integer from
 * @tparam integer to
 * @tparam integer sent_us
 * @tparam[opt] integer arrived_us nil if the message never arrived */
static int take(lua_State *L)
{
  struct carriers *c = check_tracer(L);
  const struct slice line = bind_check_slice(L, 2);
  const struct passage p = {.from = check_node(L, c, 3),
                            .to = check_node(L, c, 4),
                            .sent_us = luaL_checkinteger(L, 5),
                            .arrived_us = luaL_optinteger(L, 6, 0)};
  if (p.arrived_us == 0)
    carriers_miss(c, line, p.from, p.sent_us);
  else
    (void)carriers_take(c, line, &p);
  return 0;
}

/*** Returns whether a value can be followed: a client has given it, and all messages were readable.
 * @tparam integer value
 * @treturn boolean */
static int knows(lua_State *L)
{
  const struct carriers *c = check_tracer(L);
  lua_pushboolean(L, carriers_find(c, luaL_checkinteger(L, 2)) != nullptr &&
                       c->problem == CARRIERS_OK);
  return 1;
}

/*** Returns whether a message has a value in a field that can carry values.
 * @tparam string message its JSON text
 * @tparam integer value
 * @treturn boolean */
static int carries(lua_State *L)
{
  lua_pushboolean(L,
                  carriers_has(check_tracer(L), bind_check_slice(L, 2), luaL_checkinteger(L, 3)));
  return 1;
}

static int release(lua_State *L)
{
  struct carriers *c = check_tracer(L);
  carriers_free(c);
  *c = (struct carriers){.problem = CARRIERS_NO_MEMORY};
  return 0;
}

int bind_tracer(lua_State *L)
{
  static const luaL_Reg functions[] = {{"new", new_tracer}, {nullptr, nullptr}};
  static const luaL_Reg methods[] = {
    {"give", give}, {"take", take}, {"knows", knows}, {"carries", carries}, {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", release}, {nullptr, nullptr}};
  bind_new_type(L, TRACER_TYPE, meta, methods);
  luaL_newlib(L, functions);
  return 1;
}

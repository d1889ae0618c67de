/*** Unique ids, without messages between nodes.
 *
 *     local node = require "hearsay"
 *     local ids = require "hearsay.ids"
 *
 *     node.on("generate", function()
 *       return { type = "generate_ok", id = ids.flake() }
 *     end)
 *
 * Each id contains the node's id or its place in the cluster. So the functions raise before init,
 * and in a cluster of more than 4,096 nodes. core/store/ids.h describes the layouts, and how likely
 * two equal ids are.
 * @module hearsay.ids */
#include "store/ids.h"

#include "bind/bind.h"
#include "node/node_data.h"

struct generator {
  int is_ready;
  struct ids ids;
};

/* Returns the generator of this state, and sets it up on first use. Raises. */
static struct generator *ready(lua_State *L)
{
  struct generator *g = lua_touserdata(L, lua_upvalueindex(1));
  const struct node *n = node_of(L);
  if (g->is_ready)
    return g;
  if (n == nullptr || n->count == 0) {
    luaL_error(L, "ids need the node's id: call after init, in a handler or node.on_init");
    return nullptr;
  }
  const size_t count = n->count < IDS_NODES_MAX ? n->count : IDS_NODES_MAX; /* see flake */
  ids_init(&g->ids, n->index % count, count, n->platform.vtable->random, n->platform.ctx);
  g->is_ready = 1;
  return g;
}

static int64_t wall_us(lua_State *L)
{
  const struct platform *p = &node_of(L)->platform;
  return p->vtable->wall_us(p->ctx);
}

/*** The next id as a string: the node's id, a random part that each start of the node draws, and
 * a counter. It does not depend on a clock.
 * @treturn string such as "n1-3f9k2m0q-17" */
static int counter(lua_State *L)
{
  struct generator *g = ready(L);
  struct bytes *text = value_scratch(L);
  if (ids_counter(&g->ids, bytes_slice(&node_of(L)->id), text) != 0)
    return luaL_error(L, "out of memory");
  lua_pushlstring(L, text->data, text->length);
  return 1;
}

static int refuse_date(lua_State *L)
{
  return luaL_error(L, "the clock shows a date that does not fit an id");
}

/*** The next id as a positive 64-bit integer: milliseconds since 2024, the node's place, a random
 * part that each start of the node draws, and a counter. Ids grow, even if the clock goes back.
 * While the clock shows a date before 2024, a random time in that year takes its place.
 * @treturn integer
 * @raise if the clock shows a date from September 2093 on */
static int flake(lua_State *L)
{
  struct generator *g = ready(L); /* raises unless there is a node, which wall_us needs */
  const size_t count = node_of(L)->count;
  if (count > IDS_NODES_MAX)
    return luaL_error(L, "flake ids are for %d nodes at most, not %d", IDS_NODES_MAX, (int)count);
  int64_t id = ids_flake(&g->ids, wall_us(L));
  if (id < 0)
    return refuse_date(L);
  lua_pushinteger(L, id);
  return 1;
}

/*** The next id as a version 7 UUID (RFC 9562), which grows with time.
 * @treturn string 36 characters
 * @raise if the date of the clock does not fit */
static int uuid7(lua_State *L)
{
  char id[IDS_UUID7_LENGTH];
  struct generator *g = ready(L);
  if (ids_uuid7(&g->ids, wall_us(L), id) != 0)
    return refuse_date(L);
  lua_pushlstring(L, id, sizeof id);
  return 1;
}

int bind_ids(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"counter", counter}, {"flake", flake}, {"uuid7", uuid7}, {nullptr, nullptr}};
  luaL_newlibtable(L, functions);                           // module
  struct generator *g = lua_newuserdatauv(L, sizeof *g, 0); // module generator
  *g = (struct generator){};
  luaL_setfuncs(L, functions, 1);
  return 1;
}

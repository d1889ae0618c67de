/*** The methods of hearsay.world that return what happened.
 * @module hearsay.world */
#include "bind/world_box.h"

#include <inttypes.h>
#include <stdio.h>

/* Sets a field of the table at the top. */
static void set_integer(lua_State *L, const char *field, uint64_t value)
{
  lua_pushinteger(L, (lua_Integer)value);
  lua_setfield(L, -2, field);
}

static void set_counts(lua_State *L, const char *field, const struct network_counts *c)
{
  lua_createtable(L, 0, 2);
  set_integer(L, "sent", c->sent);
  set_integer(L, "received", c->received);
  lua_setfield(L, -2, field);
}

static void set_name(lua_State *L, const char *field, const struct endpoint *e)
{
  struct slice name = bytes_slice(&e->name);
  lua_pushlstring(L, name.data, name.length);
  lua_setfield(L, -2, field);
}

/*** Messages so far. `longest` is there when servers have sent any between them.
 * `journal_full_us` is the time when the journal reached its limit of 40 MiB; nil before that.
 * @treturn table {clients = {sent, received}, servers = {sent, received}, longest = {bytes, src,
 *   dest}, journal_full_us} */
static int counts(lua_State *L)
{
  const struct network *n = &world_check(L)->world->network;
  lua_createtable(L, 0, 2);
  set_counts(L, "clients", &n->clients);
  set_counts(L, "servers", &n->servers);
  if (n->journal_full_us != 0)
    set_integer(L, "journal_full_us", (uint64_t)n->journal_full_us);
  if (n->longest.src == NULL)
    return 1;
  lua_createtable(L, 0, 3);
  set_integer(L, "bytes", n->longest.length);
  set_name(L, "src", n->longest.src);
  set_name(L, "dest", n->longest.dest);
  lua_setfield(L, -2, "longest");
  return 1;
}

/*** A hash of all messages and their times. Equal runs have equal fingerprints.
 * @treturn string 16 hexadecimal digits */
static int fingerprint(lua_State *L)
{
  char text[17];
  (void)snprintf(text, sizeof text, "%016" PRIx64, world_check(L)->world->network.fingerprint);
  lua_pushstring(L, text);
  return 1;
}

/*** The message journal since the last call: a line of JSON for each message sent or
 * received. The first call turns it on.
 * @treturn string */
static int journal(lua_State *L)
{
  struct box *b = world_check(L);
  b->world->network.journal = &b->journal;
  lua_pushlstring(L, b->journal.data == NULL ? "" : b->journal.data, b->journal.length);
  bytes_free(&b->journal);
  return 1;
}

/*** The diagnostics of a node so far.
 * @tparam string id
 * @treturn string */
static int log_of(lua_State *L)
{
  const struct bytes *log = &world_check_node(L)->log;
  lua_pushlstring(L, log->data == NULL ? "" : log->data, log->length);
  return 1;
}

/*** The first fault of a node, if it did not end the run.
 * @tparam string id
 * @treturn[1] string
 * @treturn[1] integer when, as `now_us` has it
 * @treturn[2] nil when there is none */
static int warning(lua_State *L)
{
  const struct member *m = world_check_node(L);
  if (m->warning.text[0] == '\0')
    return 0;
  lua_pushstring(L, m->warning.text);
  lua_pushinteger(L, m->warned_us);
  return 2;
}

static void append_text(void *ctx, struct slice type)
{
  lua_State *L = ctx;
  lua_pushlstring(L, type.data, type.length);
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
}

/*** The message types that a node handles, in byte order.
 * @tparam string id
 * @treturn {string,...} */
static int types(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  luaL_argcheck(L, n != NULL, 2, "expected a simulated node that runs");
  lua_newtable(L);
  node_each_type(n, append_text, L);
  return 1;
}

/*** The Lua files that nodes have required.
 * @treturn {string,...} paths */
static int sources(lua_State *L)
{
  const struct chunk *c = world_check(L)->world->chunks;
  lua_newtable(L);
  for (; c != NULL; c = c->next)
    append_text(L, slice_of(c->path));
  return 1;
}

const luaL_Reg world_inspect_methods[] = {{"counts", counts},   {"fingerprint", fingerprint},
                                          {"journal", journal}, {"log", log_of},
                                          {"sources", sources}, {"types", types},
                                          {"warning", warning}, {NULL, NULL}};

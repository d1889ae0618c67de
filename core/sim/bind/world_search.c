/*** The methods of hearsay.world that a search for bugs uses: they aim faults at single messages,
 * change delays, and return the invariants and other facts that nodes have stated.
 * @module hearsay.world */
#include "base/hash.h"
#include "bind/bind.h"
#include "node/node.h"
#include "sim/bind/world_box.h"
#include "sim/members/disk.h"

/* Sets a field of the table at the top of the stack. */
static void set_text(lua_State *L, const char *field, struct slice text)
{
  lua_pushlstring(L, text.data, text.length);
  lua_setfield(L, -2, field);
}

/* --- messages ---------------------------------------------------------- */

/*** Starts to hold back the messages from one node to another, including those already in flight.
 * @tparam string src
 * @tparam string dest
 * @tparam string which "all" holds every message. "first" holds the first message, so later ones
 *   overtake it. "copy" delivers the first message, and holds a copy. "drop" drops the first
 *   message
 * @tparam[opt] string kind limits the hold to messages whose field `kind` has this value; without
 *   that field, `type` is used
 * @treturn integer the number of the hold, for world:release */
static int hold(lua_State *L)
{
  static const char *const names[] = {"all", "first", "copy", "drop", nullptr};
  struct box *b = world_check(L);
  struct endpoint *src = world_check_endpoint(L, b, 2), *dest = world_check_endpoint(L, b, 3);
  const enum hold_kind kind = (enum hold_kind)luaL_checkoption(L, 4, nullptr, names);
  struct slice only = {};
  only.data = luaL_optlstring(L, 5, "", &only.length);
  const uint64_t number = holds_begin(&b->world->holds, src, dest, kind, only);
  lua_pushinteger(L, (lua_Integer)number);
  return number != 0 ? 1 : luaL_error(L, "out of memory");
}

static int run_labeller(lua_State *L)
{
  const struct slice *body = lua_touserdata(L, 2);
  lua_pushvalue(L, 1);
  lua_pushlstring(L, body->data, body->length);
  lua_call(L, 1, 1);
  return 1;
}

/* Calls the Lua function that world:label has set, and returns its label for a message. The
 * function is kept at the bottom of its own Lua thread, `ctx`, because a message can be sent during
 * any call into the world, whatever is on the caller's stack. */
static struct slice call_labeller(void *ctx, struct slice body)
{
  lua_State *L = ctx;
  struct slice kind = {};
  lua_settop(L, 1);
  lua_pushcfunction(L, run_labeller);
  lua_pushvalue(L, 1);
  lua_pushlightuserdata(L, &body); // function run function body
  if (lua_pcall(L, 2, 1, 0) == LUA_OK && lua_type(L, -1) == LUA_TSTRING)
    kind.data = lua_tolstring(L, -1, &kind.length);
  return kind;
}

/*** Sets a function that labels each message from a program to a node. The label is added to the
 * body as the field `kind`.
 * @tparam fun(body:string):string? fn gets the body as JSON. It returns nil, or a word that needs
 *   no JSON escapes */
static int label(lua_State *L)
{
  struct world *w = world_check(L)->world;
  luaL_checktype(L, 2, LUA_TFUNCTION);
  lua_getiuservalue(L, 1, 1);           // kept
  lua_State *thread = lua_newthread(L); // kept thread
  lua_rawsetp(L, -2, &w->label);
  lua_pushvalue(L, 2);
  lua_xmove(L, thread, 1);
  w->label = call_labeller;
  w->label_ctx = thread;
  return 0;
}

/*** Ends a hold that world:hold has started. The held messages are due at once, unless the hold was
 * of the kind "drop". Another hold or a partition can still stop them.
 * @tparam integer number the result of world:hold
 * @treturn ?integer the journal id of the first message that the hold has caught
 * @treturn integer how many messages it has caught */
static int release(lua_State *L)
{
  struct holds *h = &world_check(L)->world->holds;
  const uint64_t number = (uint64_t)luaL_checkinteger(L, 2);
  uint64_t id;
  const uint64_t caught = holds_caught(h, number, &id);
  if (caught > 0)
    lua_pushinteger(L, (lua_Integer)id);
  else
    lua_pushnil(L);
  lua_pushinteger(L, (lua_Integer)caught);
  return holds_end(h, number) == 0 ? 2 : luaL_error(L, "out of memory");
}

/*** Calls a function once, right after a node has sent a server a message that is unusual for that
 * node, such as its first vote. The function can get the message from world:sightings, and may call
 * world:watch again.
 * @tparam number gap a time in seconds. A message is always unusual if its sender has sent no
 *   message of the same shape (see world:sightings) for this long. Frequent messages are picked at
 *   random, on average once in this time
 * @tparam function fn */
static int watch(lua_State *L)
{
  struct box *b = world_check(L);
  const int64_t gap_us = bind_check_duration_us(L, 2);
  luaL_checktype(L, 3, LUA_TFUNCTION);
  b->world->lookout.alarm = world_push_event(L, b, 3);
  lookout_start(&b->world->lookout, &b->world->network, gap_us);
  return 0;
}

/*** Returns the unusual messages that world:watch has noticed since the last call, at most eight.
 * @treturn table array of `{src, dest, shape}`. `shape` is an integer hash of features such as the
 *   message's type and field names; see core/sim/network/shape.h */
static int sightings(lua_State *L)
{
  struct lookout *l = &world_check(L)->world->lookout;
  lua_newtable(L); // list
  for (size_t i = 0; i < l->count; i++) {
    lua_createtable(L, 0, 3); // list sighting
    set_text(L, "src", bytes_slice(&l->sightings[i].src->name));
    set_text(L, "dest", bytes_slice(&l->sightings[i].dest->name));
    set_integer(L, "shape", (lua_Integer)l->sightings[i].shape);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  l->count = 0;
  return 1;
}

/*** Calls a function once, right after a node has sent any message. The function finds the messages
 * in world:tapped. It must call world:tap again, either to continue or to stop recording messages.
 * @tparam[opt] function fn nil stops the recording */
static int tap(lua_State *L)
{
  struct box *b = world_check(L);
  if (lua_isnoneornil(L, 2)) {
    tap_stop(&b->world->tap, &b->world->network);
    return 0;
  }
  luaL_checktype(L, 2, LUA_TFUNCTION);
  b->world->tap.alarm = world_push_event(L, b, 2);
  tap_start(&b->world->tap, &b->world->network);
  return 0;
}

/*** Returns the messages that world:tap has recorded since the last call.
 * @treturn table array of `{src, dest, shape, kind}`. `shape` is as in world:sightings. `kind` is
 *   the body's field `kind`, or else its `type`; it is empty if that text is too long */
static int tapped(lua_State *L)
{
  struct bytes *messages = &world_check(L)->world->tap.messages;
  struct tapped m;
  lua_newtable(L); // list
  for (size_t i = 0; i < messages->length / sizeof m; i++) {
    memcpy(&m, messages->data + i * sizeof m, sizeof m);
    lua_createtable(L, 0, 5); // list message
    set_text(L, "src", bytes_slice(&m.src->name));
    set_text(L, "dest", bytes_slice(&m.dest->name));
    set_integer(L, "shape", (lua_Integer)m.shape);
    set_text(L, "kind", slice_of(m.kind));
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  messages->length = 0;
  return 1;
}

/* --- speed ------------------------------------------------------------- */

/*** Sets how long the disk of a node takes for a sync.
 * @tparam string id
 * @tparam[opt] number seconds the duration of a sync; the default comes from the world's options */
static int sync_time(lua_State *L)
{
  const struct world *w = world_check(L)->world;
  struct member *m = world_check_node(L);
  struct disk *d = member_disk(m);
  m->sync_us = lua_isnoneornil(L, 3) ? w->options.sync_us : bind_check_duration_us(L, 3);
  if (d != nullptr)
    d->sync_us = m->sync_us;
  return 0;
}

/*** Cuts some configured delays: the network's mean latency becomes 0, busy nodes no longer batch
 * their messages, and a disk sync takes at most 1 ms. */
static int calm(lua_State *L)
{
  enum { SYNC_US = 1000 };
  struct world *w = world_check(L)->world;
  w->network.options.latency.mean_us = 0;
  w->options.batch_us = 0;
  for (struct member *m = w->members; m != nullptr; m = m->next) {
    struct disk *d = member_disk(m);
    if (d != nullptr && d->sync_us > SYNC_US)
      d->sync_us = SYNC_US;
    if (m->sync_us > SYNC_US)
      m->sync_us = SYNC_US;
  }
  return 0;
}

/*** Makes some allocations of a script fail, until the next call of this method or until the node
 * restarts.
 * @tparam string id
 * @tparam integer one_in one in this many allocations fails; 0 for none
 * @treturn integer how many allocations have failed since the node started; 0 if the node is not a
 *   running script */
static int low_memory(lua_State *L)
{
  struct member *m = world_check_node(L);
  const lua_Integer one_in = luaL_checkinteger(L, 3);
  luaL_argcheck(L, one_in >= 0 && one_in <= INT32_MAX, 3, "expected a count of allocations");
  const struct node *n = member_node(m);
  struct arena *memory = n == nullptr ? nullptr : &state_data(n->L)->memory;
  if (memory != nullptr) {
    arena_fail_some(memory, (uint32_t)one_in, hash_u64((uint64_t)n->now_us));
    m->is_short_of_memory = one_in != 0;
  }
  /* Each failure is counted twice, because Lua retries the allocation. */
  lua_pushinteger(L, memory == nullptr ? 0 : (lua_Integer)(memory->failures / 2));
  return 1;
}

/*** Makes a script refuse its clients' new data, as it does above --max-memory, until the next call
 * of this method or until the node restarts.
 * @tparam string id
 * @tparam boolean is_full
 * @treturn integer how many requests the node has refused since it started; 0 if the node is not a
 *   running script */
static int full_memory(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  if (n != nullptr)
    n->intake.is_forced_full = lua_toboolean(L, 3);
  lua_pushinteger(L, n == nullptr ? 0 : (lua_Integer)n->intake.refusals);
  return 1;
}

/* --- facts ------------------------------------------------------------- */

/* Pushes a fact as a table, or nil if `f` is NULL. */
static void push_fact(lua_State *L, const struct fact *f)
{
  if (f == nullptr) {
    lua_pushnil(L);
    return;
  }
  lua_createtable(L, 0, 8);
  set_text(L, "kind", slice_of(statement_names[f->statement.kind]));
  set_text(L, "subject", f->statement.subject);
  set_text(L, "value", f->statement.value);
  set_text(L, "file", f->statement.file);
  set_integer(L, "line", f->statement.line);
  set_text(L, "node", slice_of(f->node));
  set_integer(L, "time_us", f->time_us);
  set_integer(L, "count", (lua_Integer)f->count);
  lua_pushboolean(L, f->has_held);
  lua_setfield(L, -2, "has_held");
}

/*** Returns the statements of one kind that nodes have made, for example with node.claim. Each
 * subject appears once, with the first statement about it. The oldest statement comes first.
 * @tparam string kind "claim", "sometimes" or "try"
 * @treturn table array of `{kind, subject, value, file, line, node, time_us, count, has_held}` */
static int facts(lua_State *L)
{
  const struct facts *all = &world_check(L)->world->facts;
  const char *name = luaL_checkstring(L, 2);
  const struct fact *f = nullptr;
  for (int kind = 0; kind < STATEMENT_KINDS; kind++)
    if (strcmp(statement_names[kind], name) == 0)
      f = all->oldest[kind];
  lua_newtable(L); // list
  for (lua_Integer count = 0; f != nullptr; f = f->next) {
    push_fact(L, f);
    lua_rawseti(L, -2, ++count);
  }
  return 1;
}

/*** Returns the typed facts of one kind that nodes have declared, oldest first.
 * core/node/declaration_kinds.c has the kinds and their fields.
 * @tparam string kind
 * @treturn table array of tables with the kind's fields, and `kind`, `node`, `time_us` and `count`
 * @raise on a kind that the simulator does not get */
static int declarations(lua_State *L)
{
  const struct facts *all = &world_check(L)->world->facts;
  const struct declaration_kind *kind = bind_check_kind(L, 2);
  luaL_argcheck(L, kind->use & FOR_SIMULATOR, 2, "only the live host gets this kind");
  const struct fact *f = all->oldest[kind->use & AS_STATE ? STATEMENT_STATE : STATEMENT_FACT];
  lua_newtable(L); // list
  for (lua_Integer count = 0; f != nullptr; f = f->next) {
    if (!declaration_is_of(&f->statement, kind) || !bind_push_declaration(L, &f->statement))
      continue;
    set_text(L, "node", slice_of(f->node));
    set_integer(L, "time_us", f->time_us);
    set_integer(L, "count", (lua_Integer)f->count);
    lua_rawseti(L, -2, ++count);
  }
  return 1;
}

/*** Reports the statements in which nodes have broken their own invariants.
 * @treturn table `count`: the number of such statements. `first`: the first of them, as in
 *   world:facts. `earlier`: the claim that `first` contradicts. `full_us`: the time from which new
 *   subjects were not checked, for lack of room */
static int broken(lua_State *L)
{
  const struct facts *f = &world_check(L)->world->facts;
  lua_createtable(L, 0, 4);
  set_integer(L, "count", (lua_Integer)f->broken_count);
  if (f->full_us != 0)
    set_integer(L, "full_us", f->full_us);
  push_fact(L, f->broken);
  lua_setfield(L, -2, "first");
  push_fact(L, f->contradicted);
  lua_setfield(L, -2, "earlier");
  return 1;
}

/*** From now on, a statement that breaks an invariant ends the run. */
static int be_strict(lua_State *L)
{
  world_check(L)->world->is_strict = 1;
  return 0;
}

const luaL_Reg world_search_methods[] = {{"be_strict", be_strict},
                                         {"broken", broken},
                                         {"calm", calm},
                                         {"declarations", declarations},
                                         {"facts", facts},
                                         {"hold", hold},
                                         {"label", label},
                                         {"low_memory", low_memory},
                                         {"full_memory", full_memory},
                                         {"release", release},
                                         {"sightings", sightings},
                                         {"sync_time", sync_time},
                                         {"tap", tap},
                                         {"tapped", tapped},
                                         {"watch", watch},
                                         {nullptr, nullptr}};

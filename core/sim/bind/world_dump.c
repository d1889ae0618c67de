/*** The methods of hearsay.world that look inside the nodes. None of them changes the run.
 * @module hearsay.world */
#include "bind/bind.h"
#include "node/inspect/describe.h"
#include "sim/bind/world_box.h"
#include "sim/recorder/profile.h"
#include "sim/recorder/task_dump.h"
#include "sim/recorder/variables.h"

static void push_bytes(lua_State *L, const struct bytes *b)
{
  lua_pushlstring(L, b->length > 0 ? b->data : "", b->length);
}

/*** Makes the world keep more from now on: the calls to disks, the latest crash of each node, and
 * whole segments in the journal. */
static int inspect(lua_State *L)
{
  struct world *w = world_check(L)->world;
  w->is_inspected = w->network.has_whole_journal = 1;
  return 0;
}

/*** The calls to a node's disk since `inspect`.
 * @tparam string id
 * @treturn string for each its time, a space, the text of core/disk/disk_trace.h and a zero byte */
static int disk_trace(lua_State *L)
{
  push_bytes(L, &world_check_node(L)->disk.trace);
  return 1;
}

/*** The stacks and variables of a script's tasks.
 * @tparam string id
 * @treturn[1] string of the tasks that wait; empty if the node does not run
 * @treturn[1] string of the latest task that has raised an error since `inspect`, or empty
 * @treturn[2] nil if the node is no script */
static int stacks(lua_State *L)
{
  const struct member *m = world_check_node(L);
  struct bytes *text = &world_check(L)->body;
  if (m->vtable != &member_of_node)
    return 0;
  text->length = 0;
  if (member_node(m) != NULL && task_dump_waiting(member_node(m), text) != 0)
    return luaL_error(L, "out of memory");
  push_bytes(L, text);
  push_bytes(L, &m->failed_task);
  return 2;
}

/*** What a script's node says about itself, as `./node` does at SIGUSR1, and its variables.
 * @tparam string id
 * @treturn ?string lines; nil if the node is no script, or does not run */
static int description(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  struct bytes *text = &world_check(L)->body;
  if (n == NULL)
    return 0;
  text->length = 0;
  if (describe(n, NULL, n->platform.vtable->monotonic_us(n->platform.ctx), text) != 0 ||
      (variables_prepare(n) == 0 && variables_describe(n, text) != 0))
    return luaL_error(L, "out of memory");
  push_bytes(L, text);
  return 1;
}

/*** Writes the files of a program in virtual time into a folder, and the core files of a native
 * one: see core/supervisor/main/dump.h. Call it before any other event of an instant, or after
 * the run. It adds the notes "core" and "dump failed".
 * @tparam string id
 * @tparam string folder it must exist
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why its engine does not answer */
static int dump(lua_State *L)
{
  struct member *m = world_check_node(L);
  struct error e;
  luaL_argcheck(L, m->vtable == &member_of_turns, 2, "expected a program in virtual time");
  return bind_push_result(L, member_dump(m, luaL_checkstring(L, 3), &e), &e);
}

static void push_names(lua_State *L, const struct tally *t)
{
  lua_Integer count = 0;
  lua_newtable(L);
  for (const struct tally_row *row = t->first; row != NULL; row = row->next) {
    lua_pushstring(L, row->name);
    lua_rawseti(L, -2, ++count);
  }
}

/*** The modules that scripts have required, without those of Hearsay.
 * @treturn {string,...} the files that were loaded
 * @treturn {string,...} the names that were not found */
static int modules(lua_State *L)
{
  const struct world *w = world_check(L)->world;
  push_names(L, &w->modules.loaded);
  push_names(L, &w->modules.missing);
  return 2;
}

/*** The Lua instructions that scripts have run since the first call, which turns the profile on.
 * @treturn table by stack, a count. A stack is the name of a task and the lines of its calls, with
 *   zero bytes between them */
static int profile(lua_State *L)
{
  struct world *w = world_check(L)->world;
  w->is_profiled = 1;
  for (const struct member *m = w->members; m != NULL; m = m->next)
    if (member_node(m) != NULL)
      profile_start(member_node(m), &w->profile);
  if (w->profile.is_incomplete)
    return luaL_error(L, "out of memory");
  lua_newtable(L);
  for (const struct tally_row *row = w->profile.first; row != NULL; row = row->next) {
    lua_pushlstring(L, row->name, row->length);
    lua_pushinteger(L, (lua_Integer)row->count);
    lua_rawset(L, -3);
  }
  return 1;
}

/*** Records the steps of all scripts from now on: see core/sim/recorder/steps.h.
 * @tparam boolean has_lines whether it finds the line of each change
 * @tparam integer effort multiplies the limits of the record; from 1 to 100 */
static int record_steps(lua_State *L)
{
  struct world *w = world_check(L)->world;
  const lua_Integer effort = luaL_checkinteger(L, 3);
  luaL_argcheck(L, effort >= 1 && effort <= 100, 3, "expected 1 to 100");
  w->steps.now_us = &w->schedule.now_us;
  w->steps.next_id = &w->network.next_message_id;
  w->steps.delivered_id = &w->network.delivered_id;
  w->steps.has_lines = lua_toboolean(L, 2);
  w->steps.effort = (uint64_t)effort;
  for (const struct member *m = w->members; m != NULL; m = m->next)
    if (member_node(m) != NULL) {
      steps_start(member_node(m), m->name, &w->steps);
      steps_note_loaded(member_node(m));
    }
  return 0;
}

static void set_integer(lua_State *L, const char *name, int64_t value)
{
  lua_pushinteger(L, value);
  lua_setfield(L, -2, name);
}

static void set_string(lua_State *L, const char *name, const char *value)
{
  lua_pushstring(L, value);
  lua_setfield(L, -2, name);
}

/*** The steps since `record_steps`.
 * @treturn string a line of JSON for each
 * @treturn table the limits that the record has met
 * @treturn string the lines that have code: see core/sim/recorder/code_lines.h */
static int steps(lua_State *L)
{
  const struct steps_record *r = &world_check(L)->world->steps;
  push_bytes(L, &r->text);
  lua_newtable(L);
  set_integer(L, "coarse_us", r->coarse_us);
  set_integer(L, "blind_us", r->blind_us);
  set_integer(L, "full_us", r->full_us);
  lua_pushboolean(L, r->has_lines);
  lua_setfield(L, -2, "has_lines");
  lua_pushboolean(L, r->has_large_tables);
  lua_setfield(L, -2, "has_large_tables");
  push_bytes(L, &r->code.text);
  return 3;
}

/*** The first lines at which tasks of scripts have died of an error such as a time-out.
 * @treturn {table,...} each has `place` and `count`, and the first `node`, `time_us` and `text` */
static int dead_tasks(lua_State *L)
{
  const struct dead_tasks *d = &world_check(L)->world->dead_tasks;
  lua_newtable(L);
  for (size_t i = 0; i < d->count; i++) {
    lua_newtable(L);
    set_string(L, "place", d->at[i].place.text);
    set_string(L, "node", d->at[i].node);
    set_string(L, "text", d->at[i].text.text);
    set_integer(L, "time_us", d->at[i].time_us);
    set_integer(L, "count", (int64_t)d->at[i].count);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  return 1;
}

const luaL_Reg world_dump_methods[] = {{"describe", description},
                                       {"disk_trace", disk_trace},
                                       {"dump", dump},
                                       {"inspect", inspect},
                                       {"modules", modules},
                                       {"profile", profile},
                                       {"stacks", stacks},
                                       {"record_steps", record_steps},
                                       {"steps", steps},
                                       {"dead_tasks", dead_tasks},
                                       {NULL, NULL}};

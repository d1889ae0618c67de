/*** The methods of hearsay.world that look inside the nodes. They are meant to leave the run
 * unchanged.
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

/*** Makes the world record more details from now on: every disk call, and the stack trace of each
 * script's latest error. The journal also stops truncating the long TCP segments of servers. */
static int inspect(lua_State *L)
{
  struct world *w = world_check(L)->world;
  w->is_inspected = w->network.has_whole_journal = true;
  return 0;
}

/*** Returns the calls to a node's disk since `inspect` was called.
 * @tparam string id
 * @treturn string an entry for each call: its time, a space, the text that
 *   core/sim/disk/disk_trace.h describes, and a zero byte */
static int disk_trace(lua_State *L)
{
  push_bytes(L, &world_check_node(L)->disk.trace);
  return 1;
}

/*** Returns the stack traces of a script's tasks, with their variables.
 * @tparam string id
 * @treturn[1] string the traces of the waiting tasks; empty if the node is not running
 * @treturn[1] string the trace of the latest task that has raised an error since `inspect`, or
 *   empty
 * @treturn[2] nil if the node is not a script */
static int stacks(lua_State *L)
{
  const struct member *m = world_check_node(L);
  struct bytes *text = &world_check(L)->body;
  if (m->vtable != &member_of_node)
    return 0;
  text->length = 0;
  if (member_node(m) != nullptr && task_dump_waiting(member_node(m), text) != 0)
    return luaL_error(L, "out of memory");
  push_bytes(L, text);
  push_bytes(L, &m->failed_task);
  return 2;
}

/*** Describes a running script: its status, as `./node` prints it on SIGUSR1, and then its
 * variables.
 * @tparam string id
 * @treturn ?string lines of text; nil if the node is not a script, or is not running */
static int description(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  struct bytes *text = &world_check(L)->body;
  if (n == nullptr)
    return 0;
  text->length = 0;
  if (describe(n, nullptr, n->platform.vtable->monotonic_us(n->platform.ctx), text) != 0 ||
      (variables_prepare(n) == 0 && variables_describe(n, text) != 0))
    return luaL_error(L, "out of memory");
  push_bytes(L, text);
  return 1;
}

/*** Asks the library of a running script a question of hearsay.internal.inspection.
 * @tparam string id
 * @tparam string question
 * @treturn ?string the answer as JSON; nil if the node is not a running script, or if the library
 *   could not answer */
static int ask_library(lua_State *L)
{
  struct node *n = member_node(world_check_node(L));
  const char *question = luaL_checkstring(L, 3);
  struct bytes *text = &world_check(L)->body;
  text->length = 0;
  if (n == nullptr || node_inspect(n, question, text) != 0)
    return 0;
  push_bytes(L, text);
  return 1;
}

/*** Copies the files of a program that runs in virtual time into a real folder. For a native
 * program it also writes core files; see core/sim/supervisor/main/dump.h. Call it after the run, or
 * before any other event at the current virtual time. Afterwards, the `notes` of kind "core" name
 * the core files, and those of kind "dump failed" report problems.
 * @tparam string id
 * @tparam string folder an existing folder
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why the program's engine did not answer */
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
  for (const struct tally_row *row = t->first; row != nullptr; row = row->next) {
    lua_pushstring(L, row->name);
    lua_rawseti(L, -2, ++count);
  }
}

/*** Returns the modules that scripts have required, except Hearsay's own. They are recorded only
 * if the world has a module path.
 * @treturn {string,...} the files that were loaded
 * @treturn {string,...} the names that were not found */
static int modules(lua_State *L)
{
  const struct world *w = world_check(L)->world;
  push_names(L, &w->modules.loaded);
  push_names(L, &w->modules.missing);
  return 2;
}

/*** Returns how many Lua instructions scripts have run, by call stack, as estimated from samples.
 * The first call turns the profiler on.
 * @treturn table maps each stack to its count. A stack is the name of a task and the source lines
 *   of its calls, separated by zero bytes */
static int profile(lua_State *L)
{
  struct world *w = world_check(L)->world;
  w->is_profiled = 1;
  for (const struct member *m = w->members; m != nullptr; m = m->next)
    if (member_node(m) != nullptr)
      profile_start(member_node(m), &w->profile);
  if (w->profile.is_incomplete)
    return luaL_error(L, "out of memory");
  lua_newtable(L);
  for (const struct tally_row *row = w->profile.first; row != nullptr; row = row->next) {
    lua_pushlstring(L, row->name, row->length);
    lua_pushinteger(L, (lua_Integer)row->count);
    lua_rawset(L, -3);
  }
  return 1;
}

/*** Records the steps of all scripts from now on. A step is the work of one task from when it wakes
 * until it waits again or ends.
 * @tparam boolean has_lines whether to also record each line that runs, which shows the line at
 *   which a variable changed
 * @tparam integer effort a factor from 1 to 100 that multiplies the recorder's limits on size and
 *   work */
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
  for (struct member *m = w->members; m != nullptr; m = m->next)
    member_record_steps(m);
  return 0;
}

static void set_string(lua_State *L, const char *name, const char *value)
{
  lua_pushstring(L, value);
  lua_setfield(L, -2, name);
}

/*** Returns the steps that were recorded since `record_steps`.
 * @treturn string a line of JSON for each step
 * @treturn table which limits the recorder has reached, and when
 * @treturn string the source lines that have code; see core/sim/recorder/code_lines.h */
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

/*** Returns the first few source lines at which a script's task has died of an error, such as a
 * time-out.
 * @treturn {table,...} for each line, its `place`, the `count` of tasks that died there, and the
 *   `node`, `time_us` and error `text` of the first such task */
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

/*** Returns the types of requests that scripts have handled, and never answered.
 * @treturn {table,...} for each, its `type`, the handler's `place`, and the counts `requests`,
 *   `from_clients`, `empty_returns` and `timed_out`; see core/sim/observers/unanswered.h */
static int unanswered(lua_State *L)
{
  const struct unanswered *u = &world_check(L)->world->unanswered;
  lua_newtable(L);
  for (size_t i = 0; i < u->count; i++) {
    const struct request_type *type = &u->types[i];
    if (type->is_settled)
      continue;
    lua_newtable(L);
    set_string(L, "type", type->name);
    set_string(L, "place", type->place.text);
    set_integer(L, "requests", (int64_t)type->requests);
    set_integer(L, "from_clients", (int64_t)type->from_clients);
    set_integer(L, "empty_returns", (int64_t)type->empty_returns);
    set_integer(L, "timed_out", (int64_t)type->timed_out);
    lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
  }
  return 1;
}

/*** Returns how often the handler of a script has returned nothing for the requests of clients.
 * @tparam string id the node
 * @tparam string type the type of the requests
 * @treturn integer the count; 0 if any such request got a reply in another way
 * @treturn string the handler's file and line; empty if the handler is not the script's own */
static int empty_returns(lua_State *L)
{
  const struct slice node = bind_check_slice(L, 2), name = bind_check_slice(L, 3);
  const struct request_type *type = unanswered_find(&world_check(L)->world->unanswered, name);
  lua_pushinteger(L, type == nullptr ? 0 : (lua_Integer)unanswered_empty_returns(type, node));
  lua_pushstring(L, type == nullptr ? "" : type->place.text);
  return 2;
}

/*** Returns the lines of scripts whose calls got replies after their time-outs.
 * @treturn {table,...} for each, its `place`, and the ranges `min_timeout_us` to `max_timeout_us`
 *   and `min_reply_us` to `max_reply_us`; see core/sim/observers/late_replies.h
 * @treturn integer the shortest time-out that any reply has met, in microseconds; or 0 */
static int late_replies(lua_State *L)
{
  const struct late_replies *l = &world_check(L)->world->late_replies;
  lua_newtable(L);
  for (const struct late_line *line = l->lines; line < l->lines + l->count; line++) {
    if (line->count == 0)
      continue;
    lua_newtable(L);
    lua_pushfstring(L, "%s:%d", line->file.text, line->line);
    lua_setfield(L, -2, "place");
    set_integer(L, "min_timeout_us", line->min_timeout_us);
    set_integer(L, "max_timeout_us", line->max_timeout_us);
    set_integer(L, "min_reply_us", line->min_reply_us);
    set_integer(L, "max_reply_us", line->max_reply_us);
    lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
  }
  lua_pushinteger(L, l->min_met_us);
  return 2;
}

/*** Returns the lines of scripts whose failed cas was the last before a handler's acknowledgement.
 * @treturn {table,...} for each, its `place`, and the `type` and `count` of those requests */
static int ignored_cas(lua_State *L)
{
  const struct ignored_cas *c = &world_check(L)->world->ignored_cas;
  lua_newtable(L);
  for (const struct failed_cas *line = c->lines; line < c->lines + c->count; line++) {
    if (line->acknowledged == 0)
      continue;
    lua_newtable(L);
    set_string(L, "place", line->place.text);
    set_string(L, "type", line->type);
    set_integer(L, "count", (int64_t)line->acknowledged);
    lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
  }
  return 1;
}

const luaL_Reg world_dump_methods[] = {{"describe", description},
                                       {"ask_library", ask_library},
                                       {"disk_trace", disk_trace},
                                       {"dump", dump},
                                       {"inspect", inspect},
                                       {"modules", modules},
                                       {"profile", profile},
                                       {"stacks", stacks},
                                       {"record_steps", record_steps},
                                       {"steps", steps},
                                       {"dead_tasks", dead_tasks},
                                       {"unanswered", unanswered},
                                       {"empty_returns", empty_returns},
                                       {"late_replies", late_replies},
                                       {"ignored_cas", ignored_cas},
                                       {nullptr, nullptr}};

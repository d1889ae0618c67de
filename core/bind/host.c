/* host.c - the module hearsay.host: the calls of the host that only the library makes. Scripts
 * cannot require it (modules.c). Besides the functions below, it has these fields:
 *
 *   report_error   for xpcall: reports an error as one that nobody has caught. A second argument
 *                  of true leaves out the traceback
 *   is_live        whether `hearsay live node` runs this node, so that its clients are real
 *   max_line       the value of --max-line
 *   max_tasks      the value of --max-tasks
 *
 * statements.c adds the library's statements, and log.c has `abandon_log`. */
#include "bind/bind.h"
#include "bind/main_part.h"
#include "node/disk/recovery.h"
#include "node/inspect/contents.h"
#include "node/intake.h"
#include "node/message.h"
#include "node/node.h"
#include "node/tasks/handover.h"
#include "node/tasks/task.h"
#include "node/tasks/task_errors.h"
#include "node/tasks/timer.h"
#include "node/tasks/undo.h"
#include "script/require.h"
#include "script/shared.h"
#include "script/state_data.h"
#include "script/watchdog.h"
#include "wire/envelope.h"
#include "wire/utf8.h"

/* serve(dispatch, types, handlers, inspect): see struct node. */
static int serve(lua_State *L)
{
  if (node_of(L)->dispatch != LUA_NOREF)
    return luaL_error(L, "this node has a router already");
  lua_settop(L, 4);
  node_of(L)->inspect = luaL_ref(L, LUA_REGISTRYINDEX);
  node_of(L)->handlers = luaL_ref(L, LUA_REGISTRYINDEX);
  node_of(L)->types = luaL_ref(L, LUA_REGISTRYINDEX);
  node_of(L)->dispatch = luaL_ref(L, LUA_REGISTRYINDEX);
  return 0;
}

/* refuse(code, text): refuses the message that has just come. */
static int refuse(lua_State *L)
{
  node_refuse(node_of(L), luaL_checkinteger(L, 1), luaL_checkstring(L, 2));
  return 0;
}

/* spawn_next(fn): as node.spawn, but fn runs before any other message or timer. */
static int spawn_next(lua_State *L)
{
  lua_settop(L, 1);
  task_wait_in(task_spawn(L), &node_of(L)->urgent);
  return 0;
}

/* halt(ends): from now on no timer fires, and no spawned task goes on. With `ends`, the process
 * then ends as if its input had. */
static int halt(lua_State *L)
{
  node_of(L)->has_halted = true;
  node_of(L)->must_end = lua_toboolean(L, 1);
  return 0;
}

/* hold_timers(seconds): lets no timer fire for so long from now. 0 ends an earlier hold. */
static int hold_timers(lua_State *L)
{
  node_of(L)->timers_from_us = node_of(L)->now_us + bind_check_duration_us(L, 1);
  return 0;
}

/* set_id(id, index, count, ids): gives the node its id and its place in the cluster, from 0. */
static int set_id(lua_State *L)
{
  struct node *n = node_of(L);
  if (n->line.length == 0 || n->id.length > 0)
    return luaL_error(L, "only init gives a node its id");
  n->index = (size_t)luaL_checkinteger(L, 2);
  n->count = (size_t)luaL_checkinteger(L, 3);
  lua_settop(L, 4);
  n->ids = luaL_ref(L, LUA_REGISTRYINDEX);
  return message_set_id(n, bind_check_slice(L, 1)) == 0 ? 0 : luaL_error(L, "out of memory");
}

/* envelope_id(): the `id` beside the src, dest and body of the message that has just come, or nil.
 * It reads the line again, so that other messages pay nothing for it. */
static int envelope_id(lua_State *L)
{
  struct envelope e = {};
  struct error ignored;
  const bool has_id = envelope_read(&e, node_of(L)->line, &ignored) == 0 && e.has_id;
  const int64_t id = e.id;
  envelope_free(&e);
  if (!has_id)
    return 0;
  lua_pushinteger(L, id);
  return 1;
}

/* find_shared(ids, id): the place of the id, if the list is shared. */
static int find_shared(lua_State *L)
{
  if (lua_type(L, 2) != LUA_TSTRING)
    return 0;
  return shared_push_place(L, 1, bind_check_slice(L, 2));
}

/* copy_shared(ids, left_out): a copy of the list without that id, if the list is shared. */
static int copy_shared(lua_State *L)
{
  const struct slice left_out = lua_isnoneornil(L, 2) ? SLICE("") : bind_check_slice(L, 2);
  return shared_push_copy(L, 1, left_out);
}

/* find_region(id): the region of a node as JSON, if the simulator shares the regions. */
static int find_region(lua_State *L)
{
  const struct json_index *regions = state_data(L)->regions;
  if (regions == nullptr || regions->count == 0)
    return 0;
  const struct json_item *item = json_index_find(regions, bind_check_slice(L, 1));
  if (item == nullptr)
    return 0;
  lua_pushlstring(L, item->text.data, item->text.length);
  return 1;
}

/* has_opened_log(): whether the script has called log.open. */
static int has_opened_log(lua_State *L)
{
  lua_pushboolean(L, node_of(L)->has_opened_log);
  return 1;
}

/* has_file(name): see recovery_has_file. */
static int has_file(lua_State *L)
{
  lua_pushboolean(L, recovery_has_file(node_of(L), bind_check_slice(L, 1)));
  return 1;
}

/* list_files(): the names of the node's files, each with a zero byte after it. A folder that cannot
 * be read has none. */
static int list_files(lua_State *L)
{
  struct bytes *names = value_scratch(L);
  names->length = 0;
  const bool is_listed = recovery_list_files(node_of(L), names) == 0;
  lua_pushlstring(L, names->data, is_listed ? names->length : 0);
  return 1;
}

/* first_key(name): the key of recovery_first_key, or nil. */
static int first_key(lua_State *L)
{
  const struct slice name = bind_check_slice(L, 1);
  struct bytes *key = value_scratch(L);
  key->length = 0;
  if (!recovery_first_key(node_of(L), name, key))
    return 0;
  lua_pushlstring(L, key->data, key->length);
  return 1;
}

/* check_memory(...): see intake_check. */
static int check_memory(lua_State *L)
{
  intake_check(L, 1);
  return 0;
}

/* note_freed(text): see intake_note_freed. */
static int note_freed(lua_State *L)
{
  intake_note_freed(L, bind_check_slice(L, 1).length);
  return 0;
}

/* memory_refusal(): the error of intake_push_refusal, or nothing. */
static int memory_refusal(lua_State *L)
{
  return intake_push_refusal(L) ? 1 : 0;
}

/* note_effect(): see task_note_effect. */
static int note_effect(lua_State *L)
{
  task_note_effect(node_of(L));
  return 0;
}

/* exempt(): lets the running task add data even to a full node. */
static int exempt(lua_State *L)
{
  if (node_of(L)->current != nullptr)
    node_of(L)->current->may_add_data = true;
  return 0;
}

/* open_undo(is_own_class): says that the script keeps an object. See node/tasks/undo.h. */
static int open_undo(lua_State *L)
{
  node_of(L)->undo.has_own_class |= lua_toboolean(L, 1);
  undo_open(L);
  return 0;
}

/* maker(): the result of undo_maker, or nothing in place of 0. */
static int maker(lua_State *L)
{
  const uint64_t serial = undo_maker(node_of(L));
  lua_pushinteger(L, (lua_Integer)serial);
  return serial != 0;
}

/* note_change(owner): see undo_note_change. `owner` is true for a kept object, and otherwise its
 * maker, if it has one. */
static int note_change(lua_State *L)
{
  enum { SCRIPT_LEVEL = 3 }; /* above the registry and the object's method */
  const int type = lua_type(L, 1);
  struct undo_step *step = &node_of(L)->undo.step;
  step->is_recording = false;
  if (type != LUA_TNUMBER || !undo_is_scratch(node_of(L), (uint64_t)lua_tointeger(L, 1)))
    (void)undo_note_change(L, type == LUA_TBOOLEAN, SCRIPT_LEVEL);
  lua_pushboolean(L, step->is_recording);
  return 1;
}

/* note_undo(table, key) or note_undo(fn, a, b, c): adds a note if the change that is under way needs
 * one. The first form notes the present value of that field. */
static int note_undo(lua_State *L)
{
  if (!node_of(L)->undo.step.is_recording || node_of(L)->current == nullptr)
    return 0;
  if (lua_istable(L, 1)) {
    lua_pushvalue(L, 2);
    lua_rawget(L, 1);
  }
  lua_settop(L, 4);
  undo_add_note(L);
  return 0;
}

/* aside(fn, ...): calls a function whose work is right whether or not the running step is undone.
 * Its tasks and timers do not make the step final, and it adds no notes. */
static int aside(lua_State *L)
{
  struct node *n = node_of(L);
  const struct undo_step step = n->undo.step;
  const bool may_add_data = n->current != nullptr && n->current->may_add_data;
  n->undo.step.is_recording = false;
  lua_call(L, lua_gettop(L) - 1, 1);
  n->undo.step = step;
  if (n->current != nullptr)
    n->current->may_add_data = may_add_data;
  return 1;
}

/* set_role(name): see undo_set_role. The name is "apply", "replay" or nil. */
static int set_role(lua_State *L)
{
  static const char *const names[] = {"none", "apply", "replay", nullptr};
  task_report_replay(node_of(L));
  undo_set_role(L, (enum task_role)luaL_checkoption(L, 1, "none", names));
  return 0;
}

/* pending(): how many coroutines have not ended, plus the pending timers. */
static int pending(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)node_of(L)->busy_count + (lua_Integer)node_of(L)->timer_count);
  return 1;
}

/* load_file(path, skips_cache): the function of a Lua file, or nothing if there is none. In a
 * sandbox, a cache has the file as the cluster first read it. */
static int load_file(lua_State *L)
{
  return require_load_file(L, luaL_checkstring(L, 1), lua_toboolean(L, 2));
}

/* read_source(path): the text of a script or a module, or nothing: see require_read_source. */
static int read_source(lua_State *L)
{
  const char *path = luaL_checkstring(L, 1);
  struct bytes *text = value_scratch(L);
  text->length = 0;
  if (!require_read_source(L, path, text))
    return 0;
  lua_pushlstring(L, text->data, text->length);
  return 1;
}

/* is_utf8(text): whether utf8.len accepts a string. This is ten times as fast for ASCII. */
static int is_utf8(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  lua_pushboolean(L, utf8_is_valid(text.data, text.length));
  return 1;
}

/* upvalue(fn, index): the name and the value of a function's upvalue, or nothing. The sandbox has
 * no debug.getupvalue. */
static int upvalue(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TFUNCTION);
  const char *name = lua_getupvalue(L, 1, (int)luaL_checkinteger(L, 2));
  if (name == nullptr)
    return 0;
  lua_pushstring(L, name);
  lua_insert(L, -2);
  return 2;
}

/* encodings(): how many values the node has encoded, to store them, to send them, or as text. */
static int encodings(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)state_data(L)->encodings);
  return 1;
}

/* shortages(): how often the node has lacked memory, a coroutine, a timer or instructions. */
static int shortages(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)state_data(L)->memory.unmet +
                       (lua_Integer)node_of(L)->limits_reached + (watchdog_error() != nullptr));
  return 1;
}

/* next_slice(is_bulk): restarts the count of instructions, and lets no other task run. Call it for
 * each item in a loop that reads a disk or calls the script, but only in the library's own tasks: in
 * a function that a script calls, it would hide the script's endless loop. Pass true before a
 * function of the script that must go through all its data, such as `snapshot`: see
 * script/watchdog.h. */
static int next_slice(lua_State *L)
{
  watchdog_next_slice(lua_toboolean(L, 1));
  return 0;
}

/* will_retry(): says that the library repeats the running task's work, and reports it if that keeps
 * failing. So a lack of memory in this task does not mark the node's state as incomplete. */
static int will_retry(lua_State *L)
{
  if (node_of(L)->current != nullptr)
    node_of(L)->current->is_retried = true;
  return 0;
}

/* note_failure(): see task_note_failure. */
static int note_failure(lua_State *L)
{
  task_note_failure(node_of(L));
  return 0;
}

/* every_from(delay, period, fn): as node.every, with the first call after the delay. */
static int every_from(lua_State *L)
{
  timer_push(node_of(L), L, 3, bind_check_duration_us(L, 1), bind_check_duration_us(L, 2), 0);
  return 1;
}

/* hand_over(condition, waiting): see handover_to_next. */
static int hand_over(lua_State *L)
{
  handover_to_next(luaL_checkudata(L, 1, CONDITION_TYPE), (uint32_t)luaL_checkinteger(L, 2));
  return 0;
}

/* hand_to_all(condition): see handover_to_all. */
static int hand_to_all(lua_State *L)
{
  handover_to_all(luaL_checkudata(L, 1, CONDITION_TYPE));
  return 0;
}

/* await_postponed(): see handover_wait_for_postponed. */
static int await_postponed(lua_State *L)
{
  return handover_wait_for_postponed(task_that_may_wait(L, "group:add")) ? lua_yield(L, 0) : 0;
}

/* running(): identifies the running coroutine until it ends, and lets the node reuse it then. */
static int running(lua_State *L)
{
  lua_pushlightuserdata(L, L);
  return 1;
}

/* contents(value): the value, or its text from node/inspect/contents.h. */
static int contents(lua_State *L)
{
  lua_settop(L, 1);
  contents_replace(L, 1);
  return 1;
}

int bind_host(lua_State *L)
{
  static const luaL_Reg functions[] = {{"abandon_log", bind_abandon_log},
                                       {"aside", aside},
                                       {"await_postponed", await_postponed},
                                       {"check_memory", check_memory},
                                       {"contents", contents},
                                       {"copy_shared", copy_shared},
                                       {"envelope_id", envelope_id},
                                       {"encodings", encodings},
                                       {"every_from", every_from},
                                       {"exempt", exempt},
                                       {"find_region", find_region},
                                       {"find_shared", find_shared},
                                       {"first_key", first_key},
                                       {"hand_over", hand_over},
                                       {"hand_to_all", hand_to_all},
                                       {"halt", halt},
                                       {"has_file", has_file},
                                       {"has_opened_log", has_opened_log},
                                       {"hold_timers", hold_timers},
                                       {"list_files", list_files},
                                       {"is_utf8", is_utf8},
                                       {"load_file", load_file},
                                       {"maker", maker},
                                       {"memory_refusal", memory_refusal},
                                       {"next_slice", next_slice},
                                       {"note_change", note_change},
                                       {"note_effect", note_effect},
                                       {"note_failure", note_failure},
                                       {"note_freed", note_freed},
                                       {"note_undo", note_undo},
                                       {"open_undo", open_undo},
                                       {"pending", pending},
                                       {"read_source", read_source},
                                       {"refuse", refuse},
                                       {"report_error", task_handle_error},
                                       {"running", running},
                                       {"serve", serve},
                                       {"set_id", set_id},
                                       {"set_role", set_role},
                                       {"shortages", shortages},
                                       {"spawn_next", spawn_next},
                                       {"take_main_part", main_part_take},
                                       {"upvalue", upvalue},
                                       {"will_retry", will_retry},
                                       {nullptr, nullptr}};
  if (!state_data(L)->is_sandboxed) /* the library loads this module before the script */
    main_part_open(L);
  luaL_newlib(L, functions);
  bind_library_statements(L);
  lua_pushboolean(L, node_is_live(node_of(L)));
  lua_setfield(L, -2, "is_live");
  lua_pushinteger(L, (lua_Integer)node_of(L)->limits.line_bytes);
  lua_setfield(L, -2, "max_line");
  lua_pushinteger(L, (lua_Integer)node_of(L)->limits.tasks);
  lua_setfield(L, -2, "max_tasks");
  lua_pushinteger(L, (lua_Integer)node_of(L)->limits.memory_bytes);
  lua_setfield(L, -2, "max_memory");
  return 1;
}

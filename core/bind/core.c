/*** The functions of a node. lua/hearsay/init.lua adds some in Lua, and returns the same table to
 * scripts as the module `hearsay`.
 * @module hearsay.core */
#include "bind/bind.h"
#include "node/handover.h"
#include "node/inspect/contents.h"
#include "node/intake.h"
#include "node/message.h"
#include "node/node.h"
#include "node/task.h"
#include "node/task_errors.h"
#include "node/timer.h"
#include "script/require.h"
#include "script/shared.h"
#include "script/watchdog.h"

#define CONDITION_TYPE "hearsay.condition"

/* --- for lua/hearsay/dispatch.lua ----------------------------------------------- */

/* serve(dispatch, types, handlers): see struct node. */
static int serve(lua_State *L)
{
  lua_settop(L, 3);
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

/* set_id(id, index, count, ids): gives the node its id and its place in the cluster, from 0. */
static int set_id(lua_State *L)
{
  struct node *n = node_of(L);
  n->index = (size_t)luaL_checkinteger(L, 2);
  n->count = (size_t)luaL_checkinteger(L, 3);
  lua_settop(L, 4);
  n->ids = luaL_ref(L, LUA_REGISTRYINDEX);
  return message_set_id(n, bind_check_slice(L, 1)) == 0 ? 0 : luaL_error(L, "out of memory");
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

/* has_opened_log(): whether the script has called log.open. */
static int has_opened_log(lua_State *L)
{
  lua_pushboolean(L, node_of(L)->has_opened_log);
  return 1;
}

/* has_file(name): whether the node has that file. A folder that cannot be read has none. */
static int has_file(lua_State *L)
{
  const struct node *n = node_of(L);
  const struct platform *p = &n->platform;
  const char *wanted = luaL_checkstring(L, 1);
  struct bytes names = {0};
  struct error ignored;
  int is_found = 0;
  if (p->vtable->list != NULL &&
      p->vtable->list(p->ctx, bytes_slice(&n->id), &names, &ignored) == 0)
    for (size_t at = 0; at < names.length && !is_found; at += strlen(names.data + at) + 1)
      is_found = strcmp(names.data + at, wanted) == 0;
  bytes_free(&names);
  lua_pushboolean(L, is_found);
  return 1;
}

/* check_memory(): see intake_check. */
static int check_memory(lua_State *L)
{
  intake_check(L);
  return 0;
}

/* note_effect(): see task_note_effect. */
static int note_effect(lua_State *L)
{
  task_note_effect(node_of(L));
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

/* shortages(): how often the node has lacked memory, a coroutine, a timer or instructions. */
static int shortages(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)state_data(L)->memory.unmet +
                       (lua_Integer)node_of(L)->limits_reached + (watchdog_error() != NULL));
  return 1;
}

/* next_slice(is_bulk): see script/watchdog.h. */
static int next_slice(lua_State *L)
{
  watchdog_next_slice(lua_toboolean(L, 1));
  return 0;
}

/* will_retry(): see `is_retried` of a task. */
static int will_retry(lua_State *L)
{
  if (node_of(L)->current != NULL)
    node_of(L)->current->is_retried = 1;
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

/* --- for scripts ---------------------------------------------------------------- */

/*** Sends a message, and does not wait. It adds no `msg_id`, so the reply that the receiver's
 * handler returns is dropped. To get an answer, use `node.rpc`, or let the handler call `node.send`.
 * @tparam string dest
 * @tparam table body
 * @raise before init, if the body has no `type`, and if it cannot be encoded as JSON */
static int send(lua_State *L)
{
  struct slice dest = bind_check_slice(L, 1);
  luaL_checktype(L, 2, LUA_TTABLE);
  struct error e;
  if (message_send(node_of(L), L, dest, 2, SLICE(""), 0, &e) != 0)
    return luaL_error(L, "node.send: %s", e.text);
  return 0;
}

/*** Replies to a message, earlier or later than the handler returns.
 * @tparam message msg if it has no `msg_id`, nothing is sent
 * @tparam table body
 * @raise as node.send */
static int reply(lua_State *L)
{
  struct error e;
  luaL_checktype(L, 1, LUA_TTABLE);
  luaL_checktype(L, 2, LUA_TTABLE);
  lua_getfield(L, 1, "src");
  luaL_argcheck(L, lua_type(L, -1) == LUA_TSTRING, 1, "expected a message: it has no src");
  struct slice dest = bind_check_slice(L, -1);
  lua_getfield(L, 1, "body");
  luaL_argcheck(L, lua_istable(L, -1), 1, "expected a message: it has no body");
  lua_getfield(L, -1, "msg_id");
  if (lua_isnil(L, -1))
    return 0; /* its sender wants no reply */
  luaL_argcheck(L, lua_isinteger(L, -1), 1, "body.msg_id must be an integer");
  if (message_send(node_of(L), L, dest, 2, SLICE("in_reply_to"), lua_tointeger(L, -1), &e) != 0)
    return luaL_error(L, "node.reply: %s", e.text);
  return 0;
}

static int rpc(lua_State *L)
{
  enum { DEFAULT_TIMEOUT_US = 1000000 };
  struct slice dest = bind_check_slice(L, 1);
  luaL_checktype(L, 2, LUA_TTABLE);
  int64_t timeout_us = lua_isnoneornil(L, 3) ? DEFAULT_TIMEOUT_US : bind_check_duration_us(L, 3);
  struct task *t = task_that_may_wait(L, "node.rpc");
  struct error e;
  if (task_request(t, dest, 2, timeout_us, &e) != 0)
    return luaL_error(L, "node.rpc: %s", e.text);
  return lua_yield(L, 0);
}

/*** Waits. Other handlers run meanwhile.
 * @tparam number seconds from 0 to 10^9
 * @raise in the main part of a script and in its own coroutines, which cannot wait */
static int sleep_for(lua_State *L)
{
  int64_t duration_us = bind_check_duration_us(L, 1);
  struct task *t = task_that_may_wait(L, "node.sleep");
  WAIT_OBSERVER_NOTE(t->node, task_waits, t, WAIT_SLEEP, duration_us);
  task_sleep(t, duration_us);
  return lua_yield(L, 0);
}

/*** Runs a function in its own coroutine, after the running code has ended or waits.
 * @tparam function fn
 * @param ... its arguments
 * @raise when --max-tasks coroutines have not ended */
static int spawn(lua_State *L)
{
  struct error e;
  luaL_checktype(L, 1, LUA_TFUNCTION);
  if (task_check_limit(node_of(L), 1, &e) != 0) {
    node_of(L)->limits_reached++;
    return luaL_error(L, "node.spawn: %s", e.text);
  }
  task_sleep(task_spawn(L), 0);
  return 0;
}

/*** Makes a condition, on which handlers can wait for a change:
 *
 *     while #queue == 0 do
 *       filled:wait()
 *     end
 * @treturn condition */
static int condition(lua_State *L)
{
  struct heap *q = lua_newuserdatauv(L, sizeof *q, 0);
  *q = (struct heap){0};
  luaL_setmetatable(L, CONDITION_TYPE);
  return 1;
}

static int end_wait(lua_State *L, int status, lua_KContext ctx)
{
  (void)status, (void)ctx;
  lua_pushboolean(L, !node_of(L)->current->has_timed_out);
  return 1;
}

/*** Waits until somebody calls notify.
 * @tparam[opt] number timeout the max seconds to wait; a negative one counts as 0
 * @treturn ?boolean only with a time-out: true after notify, false if the time ran out
 * @raise as node.sleep */
static int wait(lua_State *L)
{
  struct heap *q = bind_check_self(L, CONDITION_TYPE);
  struct task *t = task_that_may_wait(L, "condition:wait");
  if (lua_isnumber(L, 2)) {
    const lua_Number given = lua_tonumber(L, 2), seconds = given < 1e9 ? given : 1e9;
    task_wait_at_most(t, q, seconds > 0 ? (int64_t)(seconds * 1e6 + 0.5) : 0);
    return lua_yieldk(L, 0, 0, end_wait);
  }
  if (lua_toboolean(L, 2))
    bind_refuse(L, "condition:wait", 2, "seconds");
  task_wait_in(t, q);
  return lua_yield(L, 0);
}

/*** Wakes all waiting handlers. They continue soon, in the order in which they began to wait. */
static int notify(lua_State *L)
{
  task_wake_all(bind_check_self(L, CONDITION_TYPE));
  return 0;
}

/*** Calls a function later, in its own coroutine.
 * @tparam number delay seconds, from 0 to 10^9
 * @tparam function fn
 * @treturn timer
 * @raise when --max-timers timers are pending */
static int after(lua_State *L)
{
  int64_t delay_us = bind_check_duration_us(L, 1);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  timer_push(node_of(L), L, 2, delay_us, 0, 0);
  return 1;
}

/*** Calls a function once every period, each time in its own coroutine. The first call comes after
 * one period. A node that is late skips the periods that it missed.
 * @tparam number period seconds, from 10^-6 to 10^9
 * @tparam function fn
 * @tparam[opt=0] number jitter random part of the period, in either direction; less than 1
 * @treturn timer
 * @raise when --max-timers timers are pending */
static int every(lua_State *L)
{
  int64_t period_us = bind_check_duration_us(L, 1);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  double jitter = luaL_optnumber(L, 3, 0);
  luaL_argcheck(L, period_us > 0, 1, "a period must be at least a microsecond");
  luaL_argcheck(L, jitter >= 0 && jitter < 1, 3, "jitter is a part of the period, 0 <= x < 1");
  timer_push(node_of(L), L, 2, period_us, period_us, jitter);
  return 1;
}

/*** Cancels a timer. Does nothing if it has run or was cancelled. */
static int cancel(lua_State *L)
{
  timer_cancel(L);
  return 0;
}

/*** The time of this node's clock. It never goes back, and starts at an arbitrary value. It stands
 * still while code runs, so to time some work, call `node.sleep(0)` before and after it, each time
 * before you read the clock. In the simulator, work takes no time.
 * @treturn number seconds */
static int now(lua_State *L)
{
  struct node *n = node_of(L);
  n->clock_readings++;
  lua_pushnumber(L, (lua_Number)n->now_us * 1e-6);
  return 1;
}

/*** The time of this node's wall clock. It can jump in either direction, and other nodes' clocks
 * differ from it; in the simulator, the fault `skew` moves it. Measure durations with `now`.
 * @treturn number seconds since 1970 */
static int wall_time(lua_State *L)
{
  const struct platform *p = &node_of(L)->platform;
  lua_pushnumber(L, (lua_Number)p->vtable->wall_us(p->ctx) * 1e-6);
  return 1;
}

static int print(lua_State *L)
{
  luaL_Buffer b;
  int count = lua_gettop(L);
  for (int i = 1; i <= count; i++)
    contents_replace(L, i);
  luaL_buffinit(L, &b);
  for (int i = 1; i <= count; i++) {
    if (i > 1)
      luaL_addchar(&b, '\t');
    luaL_tolstring(L, i, NULL);
    luaL_addvalue(&b);
  }
  luaL_pushresult(&b);
  bind_print(L, bind_check_slice(L, -1));
  return 0;
}

int bind_core(lua_State *L)
{
  static const luaL_Reg functions[] = {{"after", after},
                                       {"abandon_log", bind_abandon_log},
                                       {"check_memory", check_memory},
                                       {"condition", condition},
                                       {"note_effect", note_effect},
                                       {"contents", contents},
                                       {"every", every},
                                       {"has_file", has_file},
                                       {"has_opened_log", has_opened_log},
                                       {"every_from", every_from},
                                       {"hand_over", hand_over},
                                       {"hand_to_all", hand_to_all},
                                       {"await_postponed", await_postponed},
                                       {"running", running},
                                       {"note_failure", note_failure},
                                       {"will_retry", will_retry},
                                       {"load_file", load_file},
                                       {"report_error", task_handle_error},
                                       {"log", print},
                                       {"next_slice", next_slice},
                                       {"now", now},
                                       {"pending", pending},
                                       {"refuse", refuse},
                                       {"serve", serve},
                                       {"find_shared", find_shared},
                                       {"copy_shared", copy_shared},
                                       {"set_id", set_id},
                                       {"shortages", shortages},
                                       {"reply", reply},
                                       {"rpc", rpc},
                                       {"send", send},
                                       {"sleep", sleep_for},
                                       {"spawn", spawn},
                                       {"spawn_next", spawn_next},
                                       {"wall_time", wall_time},
                                       {NULL, NULL}};
  static const luaL_Reg timer_methods[] = {{"cancel", cancel}, {NULL, NULL}};
  static const luaL_Reg condition_methods[] = {{"wait", wait}, {"notify", notify}, {NULL, NULL}};
  if (node_of(L) == NULL)
    return luaL_error(L, "there is no node here: run the script as a node, or in the simulator");
  bind_new_type(L, TIMER_TYPE, NULL, timer_methods);
  bind_new_type(L, CONDITION_TYPE, NULL, condition_methods);
  luaL_newlib(L, functions);
  bind_statements(L);
  lua_pushboolean(L, node_of(L)->has_disk);
  lua_setfield(L, -2, "has_disk");
  lua_pushboolean(L, node_is_live(node_of(L)));
  lua_setfield(L, -2, "is_live"); /* hearsay.dispatch takes it */
  lua_pushinteger(L, (lua_Integer)node_of(L)->limits.line_bytes);
  lua_setfield(L, -2, "max_line"); /* hearsay.dispatch takes it */
  return 1;
}

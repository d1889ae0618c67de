#include "node/tasks/task.h"

#include "node/disk/gate.h"
#include "node/message.h"
#include "node/tasks/task_errors.h"
#include "node/tasks/undo.h"
#include "script/frames.h"
#include "script/require.h"
#include "script/state.h"
#include "script/value.h"
#include "script/watchdog.h"
#include "script/wrap.h"

#include <lauxlib.h>

/* Idle tasks beyond this number are freed, so a burst of handlers does not stay in memory. */
enum { IDLE_MOST = 256 };

/* A handler that has run for this long counts as one of the script's own tasks: see admission.h. */
enum { LONG_JOB_US = 50000 };

/* --- coroutines -------------------------------------------------------------------- */

/* The task whose coroutine is at `index`, or NULL. */
static struct task *find(lua_State *L, int index)
{
  lua_pushvalue(L, index);                              // coroutine
  lua_rawgeti(L, LUA_REGISTRYINDEX, node_of(L)->tasks); // coroutine tasks
  lua_insert(L, -2);
  lua_rawget(L, -2); // tasks task
  struct task *t = lua_touserdata(L, -1);
  lua_pop(L, 2);
  return t;
}

static int running(lua_State *L)
{
  int count = wrap_call_original(L); // coroutine is_main
  struct task *t = find(L, -2);
  if (t != nullptr)
    t->is_known = true;
  return count;
}

static int resume_or_close(lua_State *L)
{
  lua_State *co = lua_tothread(L, 1);
  if (co != nullptr && lua_status(co) == LUA_YIELD && find(L, 1) != nullptr)
    return luaL_error(L,
                      "the coroutine of a handler is the host's: nobody else resumes or closes it");
  return wrap_call_original(L);
}

/* coroutine.create and wrap. The watchdog's timer does not find the coroutines of a script, so
 * their instructions are counted from the beginning. */
static int make_counted(lua_State *L)
{
  int count = wrap_call_original(L);
  lua_State *co = lua_tothread(L, -1);
  if (co == nullptr && lua_getupvalue(L, -1, 1) != nullptr) { /* wrap returns a closure */
    co = lua_tothread(L, -1);
    lua_pop(L, 1);
  }
  if (co != nullptr)
    watchdog_count(co);
  return count;
}

static int yield(lua_State *L)
{
  const struct task *t = node_of(L)->current;
  if (t != nullptr && t->co == L)
    return luaL_error(L, "a handler may not call coroutine.yield itself; node.sleep and node.rpc "
                         "yield for it");
  return wrap_call_original(L);
}

void task_open(lua_State *L)
{
  lua_newtable(L);
  node_of(L)->tasks = luaL_ref(L, LUA_REGISTRYINDEX);
  wrap_function(L, "coroutine", "create", make_counted);
  wrap_function(L, "coroutine", "wrap", make_counted);
  wrap_function(L, "coroutine", "running", running);
  wrap_function(L, "coroutine", "resume", resume_or_close);
  wrap_function(L, "coroutine", "close", resume_or_close);
  wrap_function(L, "coroutine", "yield", yield);
}

/* Makes an idle task. */
static int make(lua_State *L)
{
  struct node *n = node_of(L);
  lua_rawgeti(L, LUA_REGISTRYINDEX, n->tasks); // tasks
  lua_State *co = lua_newthread(L);            // tasks coroutine
  struct task *t = lua_newuserdatauv(L, sizeof *t, 0);
  lua_rawset(L, -3);
  *t = (struct task){.node = n, .co = co, .next = n->idle};
  n->idle = t;
  n->idle_count++;
  return 0;
}

struct task *task_new(struct node *n, enum task_kind kind, lua_CFunction function)
{
  if (n->idle == nullptr) {
    lua_pushcfunction(n->L, make);
    if (lua_pcall(n->L, 0, 0, 0) != LUA_OK)
      lua_pop(n->L, 1);
  }
  struct task *t = n->idle;
  if (t == nullptr)
    return nullptr;
  n->idle = t->next;
  n->idle_count--;
  n->busy_count++;
  n->unfinished += kind == TASK_MESSAGE;
  t->kind = kind;
  t->lacked_memory = t->is_retried = t->has_heir = t->may_add_data = 0;
  t->request_left_us = kind == TASK_MESSAGE ? LONG_JOB_US : 0;
  t->figure = nullptr;
  t->spawned_at = t->changed_at = 0;
  t->has_lasting_change = t->has_final_step = false;
  t->role = ROLE_NONE;
  t->serial = ++n->task_serial;
  t->src.length = 0;
  t->began_us = n->now_us;
  lua_pushcfunction(t->co, function);
  return t;
}

/* Ends a task. Keeps its coroutine for reuse if it `is_sound`. */
static void end(struct task *t, int is_sound)
{
  struct node *n = t->node;
  n->busy_count--;
  n->unfinished -= t->kind == TASK_MESSAGE;
  if (is_sound && !t->is_known && n->idle_count < IDLE_MOST) {
    t->next = n->idle;
    n->idle = t;
    n->idle_count++;
    return;
  }
  if (!is_sound)
    (void)lua_resetthread(t->co);                 /* its stack may be full */
  lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->tasks); // tasks
  lua_pushthread(t->co);
  lua_xmove(t->co, n->L, 1); // tasks coroutine
  lua_pushnil(n->L);
  lua_rawset(n->L, -3); /* now both can be collected */
  lua_pop(n->L, 1);
}

int task_check_limit(const struct node *n, size_t more, struct error *e)
{
  if (n->busy_count + more <= n->limits.tasks)
    return 0;
  return error_set(e,
                   "too many tasks: %llu coroutines have not ended (the limit is set by "
                   "--max-tasks)",
                   (unsigned long long)n->limits.tasks);
}

/* --- running ------------------------------------------------------------------------ */

int task_run(struct task *t, int arguments, struct error *e)
{
  struct node *n = t->node;
  int results;
  n->current = t;
  n->undo.step = (struct undo_step){.is_final = t->has_lasting_change && t->has_final_step};
  watchdog_begin(t->co, &n->limits);
  OBSERVER_NOTE(n, NODE_TASK_RUNS, .task = t);
  int status = lua_resume(t->co, n->L, arguments, &results);
  OBSERVER_NOTE(n, NODE_TASK_STOPS, .task = t);
  const char *run_away = watchdog_end();
  n->current = nullptr;
  if (n->gate.store.has_opaque) /* the task may have changed it */
    gate_store_news(n);
  if (run_away != nullptr) {
    error_set(&n->run_away, "%s", run_away);
    n->limits_reached++;
    t->is_known = true; /* so that it is not reused: it has lost the script's hook */
  }
  if (status == LUA_YIELD && watchdog_is_shortage_uncaught())
    task_note_waiting_close(t);
  if (n->undo.step.has_changes || n->undo.is_open) {
    n->undo.step.has_failed |= status != LUA_OK && status != LUA_YIELD;
    undo_end_step(t);
  }
  if (status == LUA_YIELD) {
    t->has_final_step |= n->undo.step.is_final;
    return 0;
  }
  if (status != LUA_OK)
    error_set(e, "%s", state_error_text(t->co, status));
  end(t, status == LUA_OK);
  return status == LUA_OK ? 0 : -1;
}

static int end_call(lua_State *L, int status, lua_KContext ctx)
{
  struct slice text;
  (void)ctx;
  if (status == LUA_OK || status == LUA_YIELD)
    return 0;
  node_of(L)->other_errors++;
  if (task_error(L, status, &text) != ERROR_CRASH)
    task_report_unheard(node_of(L), text.data, true);
  return 0;
}

int task_call(lua_State *L)
{
  lua_pushcfunction(L, task_handle_error);
  lua_insert(L, 1);
  return end_call(L, lua_pcallk(L, lua_gettop(L) - 2, 0, 1, 0, end_call), 0);
}

void task_resume(struct task *t, int arguments)
{
  struct node *n = t->node;
  struct error e;
  if (n->has_halted && t->kind == TASK_OTHER)
    return;
  const int32_t left_us = t->request_left_us;
  const int64_t began_us = left_us > 0 ? node_turn_us(n) : 0;
  const int result = task_run(t, arguments, &e);
  if (left_us > 0) {
    const int64_t used_us = node_turn_us(n) - began_us;
    n->request_runs++;
    n->request_us += used_us;
    /* A task that has ended is still there, since the collector has not run meanwhile. */
    t->request_left_us = used_us < left_us ? left_us - (int32_t)used_us : 0;
  }
  if (result == 0)
    return;
  node_logf(n, "a task has ended: %s", e.text);
  task_note_failure(n);
}

void task_each_waiting(struct node *n, void (*fn)(void *ctx, const struct task *t), void *ctx)
{
  if (n->busy_count == 0)
    return;
  lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->tasks);                      // tasks
  for (lua_pushnil(n->L); lua_next(n->L, -2) != 0; lua_pop(n->L, 1)) { // tasks coroutine task
    const struct task *t = lua_touserdata(n->L, -1);
    if (lua_status(t->co) == LUA_YIELD)
      fn(ctx, t);
  }
  lua_pop(n->L, 1);
}

/* --- waiting ------------------------------------------------------------------------- */

/* A task that has not started yet has its function and arguments on the stack. */
static void wake(struct waiter *self)
{
  struct task *t = (struct task *)self;
  task_resume(t, lua_status(t->co) == LUA_YIELD ? 0 : lua_gettop(t->co) - 1);
}

void task_sleep(struct task *t, int64_t duration_us)
{
  long_waits_note(&t->node->long_waits, duration_us);
  t->waiter.wake = wake;
  heap_insert(&t->node->waiting, &t->waiter.item, t->node->now_us + duration_us);
}

static void note_spawner(struct task *t, lua_State *L)
{
  lua_Debug call;
  if (!frames_find_script(L, 1, &call))
    return;
  memcpy(t->spawned_in, call.short_src, sizeof t->spawned_in);
  t->spawned_at = call.currentline;
}

/* Only the first task that a request spawns counts as that request. A thousand tasks are a job. */
static void inherit(struct task *t, struct task *parent)
{
  if (parent == nullptr || parent->has_heir)
    return;
  parent->has_heir = 1;
  t->request_left_us = parent->request_left_us;
}

struct task *task_spawn(lua_State *L)
{
  struct task *t = task_new(node_of(L), TASK_OTHER, task_call);
  if (t != nullptr && lua_checkstack(t->co, lua_gettop(L))) {
    lua_xmove(L, t->co, lua_gettop(L));
    note_spawner(t, L);
    task_note_effect(t->node);
    inherit(t, node_of(L)->current);
    OBSERVER_NOTE(t->node, NODE_TASK_FOLLOWS, .task = t);
    return t;
  }
  if (t != nullptr)
    end(t, 0);
  luaL_error(L, "node.spawn: out of memory");
  return nullptr;
}

struct task *task_that_may_wait(lua_State *L, const char *what)
{
  struct node *n = node_of(L);
  struct task *t = n == nullptr ? nullptr : n->current;
  if (t == nullptr)
    luaL_error(L,
               "%s waits, so it must be called in a handler, a timer's function or "
               "node.spawn, not in the script's main part",
               what);
  else if (watchdog_error() != nullptr) { /* a wait in a __close would give it a new slice */
    lua_pushstring(L, watchdog_error());
    lua_error(L);
  } else if (t->co != L)
    luaL_error(L, "%s waits, so it must be called in the handler's own coroutine, not in another",
               what);
  else if (!lua_isyieldable(L) && require_is_loading(L))
    luaL_error(L,
               "%s waits, so a module cannot call it while require loads that module. Move the "
               "call into a function of the module",
               what);
  else if (!lua_isyieldable(L))
    luaL_error(L, "%s waits, so it cannot be called here, inside a C function such as table.sort",
               what);
  return t;
}

void task_wait_in(struct task *t, struct heap *queue)
{
  heap_insert(queue, &t->waiter.item, 0);
}

struct task *task_wake_first(struct heap *queue)
{
  struct task *t = (struct task *)heap_pop(queue);
  if (t->alarm.item.sequence != 0)
    heap_remove(&t->node->waiting, &t->alarm.item);
  OBSERVER_NOTE(t->node, NODE_TASK_FOLLOWS, .task = t);
  task_sleep(t, 0);
  return t;
}

void task_wake_all(struct heap *queue)
{
  while (queue->first != nullptr)
    (void)task_wake_first(queue);
}

/* Work before a wait does not count towards its time-out. A short turn changes no deadline. */
static int64_t time_out_delay_us(const struct node *n)
{
  enum { SHORT_TURN_US = 2000 };
  const int64_t turn_us = node_turn_us(n);
  return turn_us > SHORT_TURN_US ? turn_us : 0;
}

static void leave_queue(struct waiter *self)
{
  struct task *t = (struct task *)((char *)self - offsetof(struct task, alarm));
  heap_remove(t->queue, &t->waiter.item);
  t->has_timed_out = true;
  OBSERVER_NOTE(t->node, NODE_WAIT_EXPIRES, .wait = WAIT_CONDITION, .task = t);
  task_resume(t, 0);
}

void task_wait_at_most(struct task *t, struct heap *queue, int64_t timeout_us)
{
  task_wait_in(t, queue);
  long_waits_note(&t->node->long_waits, timeout_us);
  OBSERVER_NOTE(t->node, NODE_TASK_WAITS, .wait = WAIT_CONDITION, .task = t,
                .duration_us = timeout_us);
  t->queue = queue;
  t->has_timed_out = false;
  t->alarm.wake = leave_queue;
  heap_insert(&t->node->waiting, &t->alarm.item,
              t->node->now_us + time_out_delay_us(t->node) + timeout_us);
}

/* --- requests ------------------------------------------------------------------------- */

static void time_out(struct waiter *self)
{
  struct task *t = (struct task *)self;
  (void)map_remove(&t->node->rpcs, (uint64_t)t->rpc_id);
  t->node->timed_out_requests++;
  OBSERVER_NOTE(t->node, NODE_WAIT_EXPIRES, .wait = WAIT_RPC, .task = t);
  lua_pushnil(t->co);
  lua_pushboolean(t->co, t->node->input_is_closed);
  task_resume(t, 2);
}

int task_request(struct task *t, struct slice dest, int index, int64_t timeout_us, struct error *e)
{
  struct node *n = t->node;
  const uint64_t tickets = n->gate.tickets;
  if (!n->input_is_closed) {
    if (n->rpcs.count >= n->limits.rpcs)
      return error_set(e,
                       "%zu requests wait for a reply, and no more may (the limit is set by "
                       "--max-rpcs)",
                       n->rpcs.count);
    if (message_send(n, t->co, dest, index, SLICE("msg_id"), n->next_msg_id, e) != 0)
      return -1;
    task_note_effect(n);
    t->rpc_id = n->next_msg_id++;
    t->rpc_timeout_us = timeout_us;
    if (map_set(&n->rpcs, (uint64_t)t->rpc_id, t) != 0)
      return error_set(e, "out of memory");
  }
  OBSERVER_NOTE(n, NODE_TASK_WAITS, .wait = WAIT_RPC, .task = t, .duration_us = timeout_us);
  task_sleep(t, n->input_is_closed ? 0 : timeout_us);
  t->waiter.wake = time_out;
  t->gate_ticket = n->gate.tickets != tickets ? n->gate.tickets : 0;
  if (t->gate_ticket != 0) /* the gate starts the time-out when the request leaves */
    heap_remove(&n->waiting, &t->waiter.item);
  return 0;
}

void task_start_time_outs(struct node *n, int64_t first_id)
{
  const int64_t delay_us = time_out_delay_us(n);
  if (delay_us == 0)
    return;
  for (int64_t id = first_id; id < n->next_msg_id; id++) {
    struct task *t = map_get(&n->rpcs, (uint64_t)id);
    if (t == nullptr || t->gate_ticket != 0)
      continue;
    const int64_t deadline_us = t->waiter.item.deadline_us + delay_us;
    heap_remove(&n->waiting, &t->waiter.item);
    heap_insert(&n->waiting, &t->waiter.item, deadline_us);
  }
}

void task_fail_requests(struct node *n)
{
  struct heap old = n->waiting;
  n->waiting.first = nullptr;
  while (old.first != nullptr) {
    struct waiter *w = (struct waiter *)heap_pop(&old);
    heap_insert(&n->waiting, &w->item, w->wake == time_out ? n->now_us : w->item.deadline_us);
  }
}

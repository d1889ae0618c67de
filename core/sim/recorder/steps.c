#include "sim/recorder/steps.h"

#include "base/hash.h"
#include "node/tasks/task.h"
#include "script/frames.h"
#include "script/watchdog.h"
#include "sim/recorder/watch.h"

#include <stdlib.h>

/* Limits of the whole record. One unit of work costs about as much as copying one field. Beyond
 * LINES_BYTES or LINES_WORK we stop recording lines, beyond MAX_WORK we stop watching variables,
 * and beyond MAX_BYTES we stop recording altogether. */
enum { LINES_BYTES = 4 << 20, LINES_WORK = 8000000, MAX_BYTES = 7 << 20, MAX_WORK = 12000000 };
enum { STEP_EVENTS = 3000, STEP_WORK = 1000000, LATER_PARTS = 10 };
enum { HOOK_WORK = 2, ERROR_BYTES = 300 };

struct steps {
  struct node *node;
  const char *name;
  struct steps_record *record;
  struct step_text text;
  struct watch watch;
  struct map serials; /* maps a coroutine's address to its serial number */
  struct map lines;   /* maps a line's hash to the number of the last step that ran it */
  uintptr_t number;
  uint64_t gate_serial; /* see ticket_in_record; 0 until the gate holds a message */
  bool is_loading;
  enum node_event_kind waker; /* the latest event, which is the cause of the next step */

  /* The current step. */
  bool is_open;
  bool is_traced;                /* its lines are being recorded */
  uint64_t max_work, max_events; /* limits at which tracing pauses, until a new line runs */
  struct step_place at;          /* the script's line that is running or has called the library */
  struct step_place exit;        /* where the outermost function has returned a value */

  /* The call whose locals are watched. */
  lua_State *thread; /* NULL if no call is watched */
  int depth;
  const void *function;
};

/* --- bounds -------------------------------------------------------------------- */

static void note_limit_if(const struct steps_record *r, bool is_reached, int64_t *since_us)
{
  if (is_reached && *since_us == 0)
    *since_us = *r->now_us + 1;
}

static void spend(struct steps *s, uint64_t work)
{
  struct steps_record *r = s->record;
  const size_t bytes = r->text.length + s->text.out.length;
  r->work += work + s->watch.variables.context.work;
  s->watch.variables.context.work = 0;
  note_limit_if(r, r->work > LINES_WORK * r->effort || bytes > LINES_BYTES * r->effort,
                &r->coarse_us);
  note_limit_if(r, r->work > MAX_WORK * r->effort, &r->blind_us);
  note_limit_if(r, bytes > MAX_BYTES * r->effort || s->text.result != 0, &r->full_us);
  if (r->coarse_us != 0 || r->full_us != 0)
    state_data(s->node->L)->follow = nullptr;
  if (s->is_traced && (state_data(s->node->L)->follow == nullptr ||
                       s->text.events > s->max_events || r->work > s->max_work)) {
    step_text_event(&s->text, "cut", nullptr);
    s->is_traced = false;
    s->at.line = s->exit.line = 0;
  }
}

/* --- places -------------------------------------------------------------------- */

static int64_t serial_of(struct steps *s, const lua_State *co)
{
  if (map_get(&s->serials, (uintptr_t)co) == nullptr)
    s->text.result |= map_set(&s->serials, (uintptr_t)co, (void *)(uintptr_t)++s->record->serial);
  return (int64_t)(uintptr_t)map_get(&s->serials, (uintptr_t)co);
}

static void set_place(struct step_place *p, const lua_Debug *function, int line)
{
  const char *file =
    function->srclen <= sizeof p->file ? function->source + 1 : function->short_src;
  memcpy(p->file, file, strlen(file) + 1);
  p->line = line;
  p->call = 0;
}

static int depth_of(struct steps *s, lua_State *L)
{
  const int depth = frames_count(L);
  s->record->work += (uint64_t)depth;
  return depth;
}

static const void *function_of(lua_State *L, lua_Debug *call)
{
  (void)lua_getinfo(L, "f", call);
  const void *function = lua_topointer(L, -1);
  lua_pop(L, 1);
  return function;
}

/* --- the hook ------------------------------------------------------------------ */

/* Records what the line `s->at` has changed so far. It checks the locals only if the watched call
 * still exists, since an error or a tail call may have ended it. */
static void record_changes(struct steps *s, lua_State *L)
{
  lua_Debug call;
  watch_variables(&s->watch, &s->at);
  if (s->thread == L && lua_getstack(L, depth_of(s, L) - s->depth, &call) &&
      function_of(L, &call) == s->function)
    watch_call(&s->watch, L, &call, &s->at);
}

static void move_to(struct steps *s, lua_State *L, lua_Debug *call, int level)
{
  s->thread = L;
  s->depth = depth_of(s, L) - level;
  s->function = function_of(L, call);
  set_place(&s->at, call, call->currentline);
  s->at.call = s->depth + (L == s->node->current->co ? 0 : serial_of(s, L) * LUAI_MAXSTACK);
}

/* Starts to watch the innermost call of a script function, searching outwards from stack level
 * `level`. If there is no such call, nothing is watched. */
static void watch_caller(struct steps *s, lua_State *L, int level)
{
  lua_Debug call;
  s->thread = nullptr;
  s->at.line = 0;
  level = frames_script_level(L, level, &call);
  if (level < 0)
    return;
  move_to(s, L, &call, level);
  watch_enter(&s->watch, L, &call, nullptr);
}

static bool is_watched(struct steps *s, lua_State *L, int level)
{
  return s->thread == L && s->depth == depth_of(s, L) - level;
}

static void follow_call(struct steps *s, lua_State *L, lua_Debug *event)
{
  if (event->event == LUA_HOOKTAILCALL && is_watched(s, L, 0))
    s->thread = nullptr;
  record_changes(s, L);
  event->currentline = event->linedefined;
  move_to(s, L, event, 0);
  step_text_event(&s->text, "call", &s->at);
  watch_enter(&s->watch, L, event, &s->at);
}

static void follow_line(struct steps *s, lua_State *L, const lua_Debug *event)
{
  record_changes(s, L);
  if (!is_watched(s, L, 0))
    watch_caller(s, L, 0);
  s->at.line = event->currentline;
  step_text_event(&s->text, "line", &s->at);
}

static void follow_return(struct steps *s, lua_State *L, lua_Debug *event)
{
  record_changes(s, L);
  step_text_event(&s->text, "return", &s->at);
  (void)lua_getinfo(L, "r", event);
  watch_results(&s->watch, L, event);
  s->exit = s->at;
  if (event->ntransfer == 0) /* without a result, a later reply comes from the library */
    s->exit.line = 0;
  watch_caller(s, L, 1);
}

/* Handles a return from a function outside the script, such as pcall. After an error, a tail call
 * or a switch of coroutines, it may return to a different script call than the one we are watching.
 * In that case we start to watch that call. */
static void follow_other_return(struct steps *s, lua_State *L)
{
  lua_Debug caller;
  if (lua_getstack(L, 1, &caller) && lua_getinfo(L, "S", &caller) && frames_is_scripts(&caller) &&
      !is_watched(s, L, 1)) {
    record_changes(s, L);
    watch_caller(s, L, 1);
  }
}

/* Returns whether the event is a line that this step runs for the first time. */
static bool is_new_line(struct steps *s, const lua_Debug *event)
{
  const uint64_t key = hash_bytes(event->source, event->srclen, 0) + (uint64_t)event->currentline;
  s->record->work += HOOK_WORK;
  if (event->event != LUA_HOOKLINE || (uintptr_t)map_get(&s->lines, key) == s->number)
    return false;
  s->text.result |= map_set(&s->lines, key, (void *)s->number);
  return true;
}

/* Starts or resumes recording the lines that run. The budget for this is STEP_WORK and STEP_EVENTS,
 * each multiplied by the effort and divided by `parts`. */
static void trace(struct steps *s, uint64_t parts)
{
  s->is_traced = state_data(s->node->L)->follow != nullptr;
  s->thread = nullptr;
  s->at.line = s->exit.line = 0;
  s->max_work = s->record->work + STEP_WORK * s->record->effort / parts;
  s->max_events = s->text.events + STEP_EVENTS * s->record->effort / parts;
}

static void follow(lua_State *L, lua_Debug *event)
{
  struct steps *s = state_data(L)->follow_ctx;
  spend(s, HOOK_WORK);
  (void)lua_getinfo(L, "S", event);
  if (!frames_is_scripts(event)) {
    if (s->is_traced && event->event == LUA_HOOKRET)
      follow_other_return(s, L);
    return;
  }
  if (event->event == LUA_HOOKCALL || event->event == LUA_HOOKTAILCALL) {
    (void)lua_getinfo(L, "f", event);
    code_lines_add(&s->record->code, L, event);
    lua_pop(L, 1);
  }
  const bool is_new = is_new_line(s, event);
  if (is_new && s->is_loading) {
    set_place(&s->at, event, event->currentline);
    step_text_event(&s->text, "load", &s->at);
  } else if (is_new && s->is_open && !s->is_traced) {
    trace(s, LATER_PARTS);
  }
  if (!s->is_traced)
    return;
  if (event->event == LUA_HOOKLINE)
    follow_line(s, L, event);
  else if (event->event == LUA_HOOKRET)
    follow_return(s, L, event);
  else
    follow_call(s, L, event);
}

/* --- steps --------------------------------------------------------------------- */

static void open_step(struct steps *s, const char *cause)
{
  s->number++;
  step_text_open(&s->text, cause);
  step_text_string(&s->text, "node", slice_of(s->name));
  step_text_number(&s->text, "time_us", *s->record->now_us);
  step_text_number(&s->text, "next_id", (int64_t)*s->record->next_id);
}

static void close_step(struct steps *s)
{
  struct steps_record *r = s->record;
  step_text_close(&s->text);
  s->is_open = s->is_traced = false;
  r->has_large_tables |= s->watch.has_large_tables;
  spend(s, 0);
  if (r->full_us == 0)
    note_limit_if(r, bytes_append_slice(&r->text, bytes_slice(&s->text.out)) != 0, &r->full_us);
  s->text.out.length = 0;
}

/* Returns the source location of the task's current action, or NULL. A handler's reply is
 * attributed to the line of its `return`. */
static const struct step_place *place_of_action(struct steps *s)
{
  lua_State *co = s->node->current->co;
  lua_Debug call;
  if (!s->is_traced) {
    if (!frames_find_script(co, 0, &call))
      return nullptr;
    set_place(&s->at, &call, call.currentline);
  }
  return s->at.line == 0 && frames_line(co).currentline < 0 ? &s->exit : &s->at;
}

/* Records where a new task's function is defined, unless that function is outside the script. */
static void write_function(struct steps *s, lua_State *co)
{
  lua_Debug function;
  struct step_place start;
  if (!lua_isfunction(co, 2) || !lua_checkstack(co, 1))
    return;
  lua_pushvalue(co, 2);
  (void)lua_getinfo(co, ">S", &function);
  if (frames_is_scripts(&function)) {
    set_place(&start, &function, function.linedefined);
    step_text_place(&s->text, &start);
  }
}

static const char *cause_of(const struct steps *s, const struct task *t)
{
  if (lua_status(t->co) != LUA_YIELD && t->kind == TASK_MESSAGE)
    return "message";
  if (lua_status(t->co) != LUA_YIELD)
    return s->waker == NODE_TIMER_FIRES ? "timer" : "spawn";
  if (s->waker == NODE_REPLY_COMES)
    return "reply";
  return s->waker == NODE_WAIT_EXPIRES ? "timeout" : "resume";
}

static void begin_step(struct steps *s, const struct task *t)
{
  const bool is_new = lua_status(t->co) != LUA_YIELD;
  if (is_new)
    (void)map_remove(&s->serials, (uintptr_t)t->co); /* the node reuses coroutines */
  spend(s, 0);
  open_step(s, cause_of(s, t));
  s->is_open = true;
  trace(s, 1);
  if (is_new ? t->kind == TASK_MESSAGE : s->waker == NODE_REPLY_COMES)
    step_text_number(&s->text, "id", (int64_t)*s->record->delivered_id);
  step_text_number(&s->text, "task", serial_of(s, t->co));
  if (is_new) {
    write_function(s, t->co);
    return;
  }
  if (s->is_traced)
    watch_caller(s, t->co, 0);
  step_text_place(&s->text, place_of_action(s));
}

static void end_step(struct steps *s, const struct task *t)
{
  const int64_t deadline_us = t->waiter.item.deadline_us;
  if (lua_status(t->co) != LUA_YIELD)
    s->thread = nullptr;
  if (s->is_traced)
    record_changes(s, t->co);
  else if (s->record->blind_us == 0)
    watch_variables(&s->watch, nullptr);
  if (lua_status(t->co) != LUA_YIELD) {
    step_text_event(&s->text, "end", nullptr);
  } else if (map_get(&s->node->rpcs, (uint64_t)t->rpc_id) == t) {
    step_text_event(&s->text, "request", place_of_action(s));
  } else if (deadline_us == 0) {
    step_text_event(&s->text, "wait", place_of_action(s));
  } else {
    step_text_event(&s->text, "sleep", place_of_action(s));
    step_text_number(&s->text, "duration_us", deadline_us - s->node->now_us);
  }
  close_step(s);
}

static void note_error(struct steps *s, const char *text)
{
  if (s->is_traced)
    record_changes(s, s->node->current->co);
  step_text_event(&s->text, "raise", place_of_action(s));
  step_text_string(&s->text, "value", (struct slice){text, strnlen(text, ERROR_BYTES)});
}

/* Makes a ticket of the node's output gate unique among all nodes and their restarts. */
static int64_t ticket_in_record(struct steps *s, uint64_t ticket)
{
  if (s->gate_serial == 0)
    s->gate_serial = ++s->record->serial;
  return (int64_t)((s->gate_serial << 32) + ticket);
}

/* The message has no id yet. A later line of the record has the id for its ticket. */
static void note_held_message(struct steps *s, uint64_t ticket)
{
  step_text_event(&s->text, "send", place_of_action(s));
  step_text_number(&s->text, "ticket", ticket_in_record(s, ticket));
  spend(s, HOOK_WORK);
}

void steps_note(struct steps *s, const struct node_event *event)
{
  if (s->record->full_us != 0)
    return;
  switch (event->kind) {
  case NODE_TASK_RUNS:
    begin_step(s, event->task);
    s->waker = event->kind;
    break;
  case NODE_TASK_STOPS:
    if (s->is_open)
      end_step(s, event->task);
    break;
  case NODE_TASK_RAISES:
    if (s->is_open)
      note_error(s, event->text);
    s->waker = event->kind;
    break;
  case NODE_MESSAGE_WAITS:
    if (s->is_open)
      note_held_message(s, event->ticket);
    break;
  case NODE_REPLY_COMES:
    if (event->task == nullptr)
      break;
    /* The current task only hands the reply to the task that waits for it, so discard the current
     * step. */
    s->is_open = s->is_traced = false;
    s->waker = event->kind;
    break;
  case NODE_TIMER_FIRES:
  case NODE_WAIT_EXPIRES:
    s->waker = event->kind;
    break;
  default:
    break;
  }
}

void steps_note_send(struct steps *s, uint64_t id)
{
  const struct node *n = s->node;
  struct steps_record *r = s->record;
  if (n->gate.leaving != 0 && r->full_us == 0) {
    const int result =
      bytes_format(&r->text, "{\"ticket\":%lld,\"id\":%llu}\n",
                   (long long)ticket_in_record(s, n->gate.leaving), (unsigned long long)id);
    note_limit_if(r, result != 0, &r->full_us);
  }
  if (!s->is_open || r->full_us != 0)
    return;
  step_text_event(&s->text, "send", place_of_action(s));
  step_text_number(&s->text, "id", (int64_t)id);
  spend(s, HOOK_WORK);
}

/* --- a node -------------------------------------------------------------------- */

static void set_hooks(struct steps *s)
{
  struct node *n = s->node;
  state_data(n->L)->follow_ctx = s;
  state_data(n->L)->follow = follow;
  watchdog_count(n->L);
  if (n->idle_count + n->busy_count == 0)
    return;
  lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->tasks);
  for (lua_pushnil(n->L); lua_next(n->L, -2) != 0; lua_pop(n->L, 1)) // tasks coroutine task
    watchdog_count(lua_tothread(n->L, -2));
  lua_pop(n->L, 1);
}

struct steps *steps_start(struct node *n, const char *name, struct steps_record *record)
{
  if (record->full_us != 0)
    return nullptr;
  struct steps *s = calloc(1, sizeof *s);
  note_limit_if(record, s == nullptr, &record->full_us);
  if (s == nullptr)
    return nullptr;
  s->node = n;
  s->name = name;
  s->record = record;
  s->watch.text = &s->text;
  s->waker = NODE_TASK_STOPS;
  s->is_loading = true;
  if (record->has_lines && record->coarse_us == 0)
    set_hooks(s);
  open_step(s, "start");
  return s;
}

void steps_note_loaded(struct steps *s)
{
  if (s == nullptr || !s->is_loading)
    return;
  s->is_loading = false;
  if (s->record->blind_us == 0) {
    s->text.result |= variables_find(&s->watch.variables, s->node, &s->record->code);
    s->watch.has_large_tables = s->watch.variables.is_partial;
    watch_variables(&s->watch, nullptr);
  }
  close_step(s);
}

void steps_stop(struct steps *s)
{
  if (s == nullptr)
    return;
  state_data(s->node->L)->follow = nullptr;
  watch_free(&s->watch);
  map_free(&s->serials);
  map_free(&s->lines);
  bytes_free(&s->text.out);
  free(s);
}

#include "sim/recorder/steps.h"

#include "node/observer.h"
#include "node/task.h"
#include "script/frames.h"
#include "script/watchdog.h"
#include "sim/recorder/snapshot_changes.h"
#include "sim/recorder/variables.h"
#include "wire/json_write.h"

#include <stdlib.h>

/* Work is counted in entries of snapshots. */
enum { MAX_BYTES = 6 << 20, FINE_WORK = 6000000, MAX_WORK = 10000000, STEP_WORK = 500000 };
enum { MAX_EVENTS = 200, MAX_TRAIL = 8, MAX_LOCALS = 30, VALUE_BYTES = 60, ERROR_BYTES = 300 };

struct place {
  char file[256];
  int line; /* 0: none */
};

struct steps {
  struct node_observer observer; /* must be first */
  struct node *node;
  const char *name;
  struct steps_record *record;
  struct variables variables;
  struct snapshot values[VARIABLES_MAX], scratch;
  struct map serials; /* of tasks and timers, by address */
  struct bytes out, text;
  int result;

  const char *cause; /* of the next step, or NULL */
  const void *origin;

  /* The step that is under way. */
  int is_open;
  lua_State *co;
  const struct value_message *message;
  struct place at;   /* the script's line that runs, or has called the library */
  struct place last; /* the latest such line that is not just the end of a function */
  struct place exit; /* at which its outermost function has returned or raised */
  size_t events, trail;
  const void *function;           /* of that line */
  uint8_t is_used[VARIABLES_MAX]; /* by a function that has run */
  uint64_t first_work;
  int has_skipped; /* a look at the variables, so the line of the next change is unknown */
  size_t compared; /* the variable */
};

/* --- writing ------------------------------------------------------------------- */

static void put(struct steps *s, const char *text)
{
  s->result |= bytes_append_slice(&s->out, slice_of(text));
}

static void put_key(struct steps *s, const char *key)
{
  put(s, ",\"");
  put(s, key);
  put(s, "\":");
}

static void put_number(struct steps *s, const char *key, int64_t value)
{
  put_key(s, key);
  s->result |= json_write_int(&s->out, value);
}

static void put_string(struct steps *s, const char *key, struct slice value)
{
  put_key(s, key);
  s->result |= json_write_any_string(&s->out, value);
}

/* Writes the value that `scratch` has. */
static void put_scratch(struct steps *s, const char *key)
{
  s->text.length = 0;
  s->result |= snapshot_print(&s->scratch, snapshot_root(&s->scratch), VALUE_BYTES, &s->text);
  s->record->work += 4 * (uint64_t)snapshot_root(&s->scratch)->span;
  put_string(s, key, bytes_slice(&s->text));
}

static void put_place(struct steps *s, const struct place *at)
{
  if (at == NULL || at->line == 0)
    return;
  put_string(s, "file", slice_of(at->file));
  put_number(s, "line", at->line);
}

/* The caller adds fields and the closing brace. */
static void open_event(struct steps *s, const char *kind, const struct place *at)
{
  put(s, s->events++ > 0 ? ",{\"kind\":\"" : "{\"kind\":\"");
  put(s, kind);
  put(s, "\"");
  put_place(s, at);
}

static int has_room(const struct steps *s)
{
  return s->is_open && s->events < MAX_EVENTS;
}

/* --- places -------------------------------------------------------------------- */

static void set_place(struct place *p, const lua_Debug *function, int line)
{
  const char *file =
    function->srclen <= sizeof p->file ? function->source + 1 : function->short_src;
  memcpy(p->file, file, strlen(file) + 1);
  p->line = line;
}

/* Sets `at` from the stack, if the script has a function there. */
static int locate(struct steps *s, lua_State *L, int level)
{
  lua_Debug frame;
  if (!frames_find_script(L, level, &frame))
    return 0;
  set_place(&s->at, &frame, frame.currentline);
  return 1;
}

/* --- variables ----------------------------------------------------------------- */

static int has_passed(const struct steps_record *r, uint64_t work, int64_t *since_us)
{
  if (*since_us == 0 && r->work > work * r->effort)
    *since_us = *r->now_us + 1;
  return *since_us != 0;
}

static void count_work(struct steps *s)
{
  s->record->work += s->variables.context.work;
  s->variables.context.work = 0;
}

static void put_change(void *ctx, struct snapshot_change change)
{
  struct steps *s = ctx;
  open_event(s, change.is_added ? "add" : "set", s->has_skipped ? NULL : &s->at);
  put_string(s, "name", slice_of(s->variables.all[s->compared].name));
  put_string(s, "path", change.path);
  put_string(s, "value", change.value);
  put_scratch(s, "whole");
  put(s, change.is_float ? ",\"is_float\":true}" : "}");
}

static void compare_variables(struct steps *s)
{
  if (has_passed(s->record, MAX_WORK, &s->record->blind_us))
    return;
  for (size_t i = 0; i < s->variables.count && s->result == 0; i++) {
    const struct snapshot before = s->values[i];
    s->compared = i;
    s->result |= variables_copy(&s->variables, i, &s->scratch);
    if (s->result == 0 && snapshot_root(&s->scratch)->value.type != SNAPSHOT_CODE)
      s->result |= snapshot_changes(&before, &s->scratch, put_change, s);
    s->record->has_large_tables |= s->scratch.is_partial;
    s->values[i] = s->scratch;
    s->scratch = before;
  }
  count_work(s);
}

/* Records the changes of the line `at`, or leaves them to the end of the step. */
static void end_line(struct steps *s)
{
  struct steps_record *r = s->record;
  s->has_skipped |=
    !has_room(s) || r->work - s->first_work > STEP_WORK || has_passed(r, FINE_WORK, &r->coarse_us);
  if (!s->has_skipped)
    compare_variables(s);
}

static void steps_note_locals(struct steps *s, lua_State *L)
{
  lua_State *stack = s->variables.stack;
  lua_Debug frame;
  const char *name;
  if (!has_room(s) || s->record->blind_us != 0 || !frames_find_script(L, 0, &frame))
    return;
  for (int i = 1; i <= MAX_LOCALS && (name = lua_getlocal(L, &frame, i)) != NULL; i++) {
    lua_xmove(L, stack, 1);
    if (name[0] != '(' && snapshot_take(&s->scratch, &s->variables.context, stack) == 0 &&
        snapshot_root(&s->scratch)->value.type != SNAPSHOT_CODE) {
      open_event(s, "local", NULL);
      put_string(s, "name", slice_of(name));
      put_scratch(s, "value");
      put(s, snapshot_is_message(&s->scratch) ? ",\"is_message\":true}" : "}");
    }
    lua_pop(stack, 1);
  }
  count_work(s);
}

/* --- the hook ------------------------------------------------------------------ */

static void note_uses(struct steps *s, lua_State *L, lua_Debug *event)
{
  (void)lua_getinfo(L, "uf", event); // function
  for (int i = 1; s->function != lua_topointer(L, -1) && i <= event->nups; i++)
    for (size_t at = 0; at < s->variables.count; at++)
      s->is_used[at] |= s->variables.all[at].id == lua_upvalueid(L, -1, i);
  s->function = lua_topointer(L, -1);
  lua_pop(L, 1);
}

static void put_uses(struct steps *s)
{
  const char *comma = "";
  put(s, ",\"uses\":[");
  for (size_t at = 0; at < s->variables.count; at++)
    if (s->is_used[at]) {
      put(s, comma);
      s->result |= json_write_any_string(&s->out, slice_of(s->variables.all[at].name));
      comma = ",";
    }
  put(s, "]");
}

static void enter_line(struct steps *s, const lua_Debug *event)
{
  set_place(&s->at, event, event->currentline);
  if (event->currentline == event->lastlinedefined && event->linedefined < event->currentline)
    return;
  s->last = s->at;
  if (s->trail++ < MAX_TRAIL) {
    open_event(s, "line", &s->at);
    put_number(s, "within", event->linedefined);
    put(s, "}");
  }
}

static void follow(lua_State *L, lua_Debug *event)
{
  struct steps *s = (struct steps *)node_of(L)->observer;
  if (s == NULL || !s->is_open || !lua_getinfo(L, "S", event) || !frames_is_scripts(event))
    return;
  s->record->work++;
  end_line(s);
  if (!s->has_skipped)
    note_uses(s, L, event);
  if (event->event == LUA_HOOKLINE) {
    enter_line(s, event);
  } else if (!locate(s, L, 1)) { /* the script's outermost function returns */
    if (s->message != NULL && s->message->msg_id.is_there)
      steps_note_locals(s, L);
    (void)lua_getinfo(L, "l", event);
    set_place(&s->exit, event, event->currentline);
    s->at.line = 0;
  }
}

/* --- steps --------------------------------------------------------------------- */

static int64_t serial_of(const struct steps *s, const void *address)
{
  return (int64_t)(uintptr_t)map_get(&s->serials, (uintptr_t)address);
}

static int64_t new_serial(struct steps *s, const void *address)
{
  s->result |= map_set(&s->serials, (uintptr_t)address, (void *)(uintptr_t)++s->record->serial);
  return (int64_t)s->record->serial;
}

/* The caller adds fields, and opens the list of events. */
static void open_step(struct steps *s, const char *cause)
{
  s->is_open = 1;
  s->out.length = s->events = s->trail = 0;
  s->at.line = s->last.line = s->exit.line = 0;
  s->function = NULL;
  memset(s->is_used, 0, s->variables.count);
  s->has_skipped = !s->record->has_lines;
  s->first_work = s->record->work;
  put(s, "{\"cause\":\"");
  put(s, cause);
  put(s, "\"");
  put_string(s, "node", slice_of(s->name));
  put_number(s, "time_us", *s->record->now_us);
  put_number(s, "next_id", (int64_t)*s->record->next_id);
}

static void close_step(struct steps *s)
{
  struct steps_record *r = s->record;
  put(s, "]");
  put_uses(s);
  put(s, s->events > MAX_EVENTS ? ",\"is_cut\":true}\n" : "}\n");
  s->is_open = 0;
  if (s->result != 0 || r->text.length > MAX_BYTES * r->effort ||
      bytes_append_slice(&r->text, bytes_slice(&s->out)) != 0)
    r->full_us = *r->now_us + 1;
}

static void steps_note_cause(struct steps *s, const char *cause, const void *origin)
{
  s->cause = cause;
  s->origin = origin;
}

/* Where the function of a new task begins. */
static void put_function(struct steps *s, lua_State *co)
{
  lua_Debug function;
  struct place start;
  if (!lua_isfunction(co, 2) || !lua_checkstack(co, 1))
    return;
  lua_pushvalue(co, 2);
  (void)lua_getinfo(co, ">S", &function);
  if (frames_is_scripts(&function)) {
    set_place(&start, &function, function.linedefined);
    put_place(s, &start);
  }
}

static void steps_begin(struct steps *s, lua_State *co, const struct value_message *message)
{
  const struct task *t = s->node->current;
  const int is_new = lua_status(co) != LUA_YIELD;
  const int has_message =
    is_new ? message != NULL : s->cause != NULL && strcmp(s->cause, "reply") == 0;
  if (s->record->full_us != 0)
    return;
  s->co = co;
  s->message = message;
  if (has_message) {
    open_step(s, is_new ? "message" : "reply");
    put_number(s, "id", (int64_t)*s->record->delivered_id);
  } else {
    open_step(s, s->cause != NULL ? s->cause : is_new ? "spawn" : "resume");
  }
  put_number(s, "task", serial_of(s, t) != 0 ? serial_of(s, t) : new_serial(s, t));
  if (s->origin != NULL)
    put_number(s, "timer", serial_of(s, s->origin));
  if (is_new)
    put_function(s, co);
  else if (locate(s, co, 0))
    put_place(s, &s->at);
  s->last = s->at;
  put(s, ",\"events\":[");
  steps_note_cause(s, NULL, NULL);
}

static void steps_end(struct steps *s, const char *wait, int64_t deadline_us)
{
  if (!s->is_open)
    return;
  compare_variables(s);
  if (wait != NULL) {
    (void)locate(s, s->co, 0);
    open_event(s, wait, &s->at);
    if (deadline_us != 0)
      put_number(s, "duration_us", deadline_us - s->node->now_us);
  } else {
    open_event(s, "end", &s->last);
    (void)map_remove(&s->serials, (uintptr_t)s->node->current);
  }
  put(s, "}");
  close_step(s);
}

/* Opens an event at the running line. A handler's reply belongs to the line of its `return`. */
static void open_action(struct steps *s, const char *kind)
{
  end_line(s);
  if (locate(s, s->co, 0) || s->at.line != 0) /* a tail call leaves no frame */
    open_event(s, kind, &s->at);
  else
    open_event(s, kind, frames_line(s->co).currentline < 0 ? &s->exit : NULL);
}

static void steps_note_new(struct steps *s, const char *kind, const void *address)
{
  const int64_t serial = new_serial(s, address);
  if (!has_room(s))
    return;
  open_action(s, kind);
  put_number(s, "serial", serial);
  put(s, "}");
}

void steps_note_send(struct node *n, uint64_t id)
{
  struct steps *s = (struct steps *)n->observer;
  if (!s->is_open)
    return;
  open_action(s, "send");
  put_number(s, "id", (int64_t)id);
  put(s, "}");
}

static void steps_note_error(struct steps *s, lua_State *L, const char *text)
{
  if (!s->is_open)
    return;
  open_action(s, "raise");
  put_string(s, "value", (struct slice){text, strnlen(text, ERROR_BYTES)});
  put(s, "}");
  steps_note_locals(s, L);
  s->last = s->exit = s->at;
}

/* --- a node -------------------------------------------------------------------- */

static const char *kind_of_wait(const struct task *t)
{
  if (map_get(&t->node->rpcs, (uint64_t)t->rpc_id) == t)
    return "request";
  return t->waiter.item.deadline_us != 0 ? "sleep" : "wait";
}

static void note(struct node_observer *self, enum node_event event, const void *subject)
{
  struct steps *s = (struct steps *)self;
  const struct task *t = s->node->current;
  if (event == NODE_TIMER_FIRES)
    steps_note_cause(s, "timer", subject);
  else if (event == NODE_WAIT_EXPIRES || event == NODE_REPLY_COMES)
    steps_note_cause(s, event == NODE_REPLY_COMES ? "reply" : "timeout", NULL);
  else if (event == NODE_TASK_RUNS)
    steps_begin(s, t->co, t->kind == TASK_MESSAGE ? &t->message : NULL);
  else if (event == NODE_TASK_STOPS)
    steps_end(s, lua_status(t->co) == LUA_YIELD ? kind_of_wait(t) : NULL,
              t->waiter.item.deadline_us);
  else if (event == NODE_TASK_RAISES)
    steps_note_error(s, s->co, subject);
  else
    steps_note_new(s, event == NODE_TASK_SPAWNS ? "spawn" : "after", subject);
}

static void set_hooks(struct node *n)
{
  state_data(n->L)->follow = follow;
  watchdog_count(n->L);
  lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->tasks);
  for (lua_pushnil(n->L); lua_next(n->L, -2) != 0; lua_pop(n->L, 1)) // tasks coroutine task
    watchdog_count(lua_tothread(n->L, -2));
  lua_pop(n->L, 1);
}

void steps_start(struct node *n, const char *name, struct steps_record *record)
{
  if (record->full_us != 0 || n->observer != NULL)
    return;
  struct steps *s = calloc(1, sizeof *s);
  if (s == NULL) {
    record->full_us = *record->now_us + 1;
    return;
  }
  s->observer.note = note;
  n->observer = &s->observer;
  s->node = n;
  s->name = name;
  s->record = record;
  s->result = variables_find(&s->variables, n);
  record->has_large_tables |= s->variables.is_partial;
  if (record->has_lines)
    set_hooks(n);
  open_step(s, "start");
  put(s, ",\"events\":[");
  compare_variables(s);
  close_step(s);
}

void steps_stop(struct node *n)
{
  struct steps *s = n != NULL ? (struct steps *)n->observer : NULL;
  if (s == NULL)
    return;
  n->observer = NULL;
  for (size_t i = 0; i < s->variables.count; i++)
    snapshot_free(&s->values[i]);
  snapshot_free(&s->scratch);
  variables_free(&s->variables);
  map_free(&s->serials);
  bytes_free(&s->out);
  bytes_free(&s->text);
  free(s);
}

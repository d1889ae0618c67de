#include "node/tasks/task_errors.h"

#include "base/hash.h"
#include "node/inspect/contents.h"
#include "node/message.h"
#include "node/tasks/undo.h"
#include "script/excerpt.h"
#include "script/frames.h"
#include "script/slips.h"
#include "script/watchdog.h"

#include <lauxlib.h>

#include <stdio.h>
#include <string.h>

/* A table that is raised as an error may hold secrets. So only the log shows its contents, and
 * everyone else gets this text. */
static const char withheld[] = "the script's error is not a string; see the node's log";

/* Returns a prefix for messages that says where a task ran out of memory: the source line if it is
 * known, and otherwise the task's handler or origin. `t` may be NULL. */
static const char *place_of_shortage(const struct task *t, struct error *room)
{
  const char *line = watchdog_shortage();
  if (line == nullptr || line[0] != '\0' || t == nullptr)
    return line == nullptr ? "" : line;
  if (t->figure != nullptr)
    error_set(room, "the handler of \"%.60s\": ", t->figure->name);
  else if (t->spawned_at > 0)
    error_set(room, "the task from %s:%d: ", t->spawned_in, t->spawned_at);
  else
    error_set(room, t->kind == TASK_MESSAGE ? "a handler: " : "a timer or another task: ");
  error_flatten(room);
  return room->text;
}

/* Reports to the log and the platform that the node's state may be incomplete. It does so only
 * once, and allocates no memory in Lua. */
static void report_incomplete(struct node *n)
{
  static const char why[] = "a task ran out of memory halfway, so this node's state may be "
                            "incomplete. Raise --max-memory and restart the node";
  if (n->is_incomplete)
    return;
  n->is_incomplete = 1;
  struct error place;
  node_logf(n, "hearsay: warning %s%s", place_of_shortage(n->current, &place), why);
  node_declare(n, DECLARATION(DECLARE_PROBLEM, field_text(SLICE("hearsay memory")),
                              field_text(slice_of(why))));
}

void task_note_failure(struct node *n)
{
  if (watchdog_shortage() != nullptr)
    report_incomplete(n);
}

void task_note_waiting_close(struct task *t)
{
  struct error place;
  node_logf(t->node, "%sout of memory; a __close handler waits", place_of_shortage(t, &place));
  t->lacked_memory = 1;
}

bool task_is_answer(lua_State *L, int index)
{
  if (!lua_istable(L, index))
    return false;
  bool is_code = value_field(L, index, "code") == LUA_TNUMBER && lua_isinteger(L, -1) &&
                 lua_tointeger(L, -1) >= 0;
  lua_pop(L, 1);
  bool is_text = value_field(L, index, "text") == LUA_TSTRING;
  lua_pop(L, 1);
  return is_code && is_text;
}

bool task_is_refusal(lua_State *L, int index)
{
  const bool is_refusal = value_field(L, index, "is_refusal") == LUA_TBOOLEAN;
  lua_pop(L, 1);
  return is_refusal;
}

static void monitor_error(const struct node *n, const char *text)
{
  struct error start;
  error_set(&start, "%s", text);
  error_flatten(&start);
  node_declare(n, DECLARATION(DECLARE_SCRIPT_ERROR, field_text(slice_of(start.text))));
}

/* Reports a mistake of the script that raises no error, as if it were an uncaught one. `place` is a
 * file and a line. */
static void report_mistake(struct node *n, const char *place, const char *text)
{
  node_logf(n, "%s: %s\nstack traceback:\n\t%s: in the script", place, text, place);
  monitor_error(n, text);
  OBSERVER_NOTE(n, NODE_UNCAUGHT);
}

/* Records at which line of the script an error is raised, since its text may name none. */
static void note_raising_line(lua_State *L)
{
  struct node *n = node_of(L);
  lua_Debug frame;
  n->raised_in = nullptr;
  if (frames_find_script(L, 0, &frame)) {
    n->raised_in = n->current;
    (void)snprintf(n->raised_at, sizeof n->raised_at, "%s:%d", frame.short_src, frame.currentline);
  }
}

void task_report_unheard(struct node *n, const char *text, bool was_raised)
{
  if (!was_raised || n->raised_in != n->current) {
    node_logf(n, "error with nobody to reply to: %s", text);
    return;
  }
  node_logf(n, "error with nobody to reply to: %s; the task ends at %s", text, n->raised_at);
  OBSERVER_NOTE(n, NODE_TASK_DIES, .text = text, .place = n->raised_at);
}

/* Finds the handler of a task's message, and returns whether the handler is the script's own. We
 * need this because a tail call, `return f()`, leaves no frame of the handler on the stack. We
 * iterate over the handlers, since a lookup by name would allocate a string in the Lua state. */
static int find_handler(lua_State *L, const struct task *t, lua_Debug *handler)
{
  const int top = lua_gettop(L);
  bool is_found = false;
  if (t == nullptr || t->kind != TASK_MESSAGE || t->figure == nullptr)
    return 0;
  lua_rawgeti(L, LUA_REGISTRYINDEX, t->node->handlers);     // handlers
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) // handlers type function
    if (strcmp(lua_tostring(L, -2), t->figure->name) == 0) {
      is_found = lua_getinfo(L, ">S", handler) && frames_is_scripts(handler);
      handler->currentline = handler->linedefined;
      break;
    }
  lua_settop(L, top);
  return is_found;
}

int task_find_handler(lua_State *L, lua_Debug *handler)
{
  return find_handler(L, node_of(L)->current, handler);
}

int task_find_place(const struct task *t, lua_Debug *place)
{
  if (frames_find_script(t->co, 0, place) || find_handler(t->co, t, place))
    return 1;
  memcpy(place->short_src, t->spawned_in, sizeof place->short_src);
  place->currentline = t->spawned_at;
  return t->spawned_at > 0;
}

/* Logs a traceback, with an excerpt of the source line of the error, and the place where the task
 * was spawned. If errors repeat at one place, only the first gets the excerpt, since that reads the
 * file. */
static void log_traceback(lua_State *L, const char *error, const char *traceback)
{
  struct node *n = node_of(L);
  struct error origin = {""}, excerpt = {""};
  struct bytes all = {};
  lua_Debug call;
  if (n->current != nullptr && n->current->spawned_at > 0)
    error_set(&origin, "\n\t> The task was spawned at %s:%d", n->current->spawned_in,
              n->current->spawned_at);
  const bool has_call = excerpt_find_call(L, error, &call);
  if (has_call || task_find_handler(L, &call)) {
    if (!has_call)
      error_set(&origin, "\n\t> The error is in a return statement of the handler at %s:%d",
                call.short_src, call.currentline);
    const uint64_t place = hash_bytes(call.source, call.srclen, (uint64_t)call.currentline);
    if (place != n->quoted_place)
      excerpt_of_call(&call, error, &excerpt);
    n->quoted_place = place;
  }
  const int result = bytes_format(&all, "%s%s%s", traceback, excerpt.text, origin.text);
  node_log(n, result == 0 ? bytes_slice(&all) : slice_of(traceback));
  bytes_free(&all);
}

int task_handle_error(lua_State *L)
{
  const bool omits_traceback = lua_toboolean(L, 2);
  lua_settop(L, 1);
  watchdog_note_error();
  note_raising_line(L);
  const bool is_answer = task_is_answer(L, 1);
  undo_note_error(node_of(L), slips_is_deliberate(L), is_answer && task_is_refusal(L, 1));
  if (is_answer) {
    (void)value_field(L, 1, "text");
    OBSERVER_NOTE(node_of(L), NODE_TASK_RAISES, .text = lua_tostring(L, -1));
    lua_pop(L, 1);
    return 1;
  }
  slips_explain(L);
  const bool has_contents = contents_replace(L, -1);
  const char *text = state_error_text(L, LUA_ERRRUN);
  monitor_error(node_of(L), has_contents ? withheld : text);
  OBSERVER_NOTE(node_of(L), NODE_TASK_RAISES, .text = text);
  if (omits_traceback) {
    node_log(node_of(L), slice_of(text));
  } else {
    luaL_traceback(L, L, text, 1); // text traceback
    log_traceback(L, text, lua_tostring(L, -1));
    lua_pop(L, 1);
  }
  OBSERVER_NOTE(node_of(L), NODE_UNCAUGHT);
  if (has_contents)
    lua_pushstring(L, withheld);
  return 1;
}

int64_t task_read_error(lua_State *L, int status, struct slice *text)
{
  if (!task_is_answer(L, lua_gettop(L))) {
    *text = slice_of(state_error_text(L, status));
    return ERROR_CRASH;
  }
  (void)value_field(L, -1, "code");
  const int64_t code = lua_tointeger(L, -1);
  lua_pop(L, 1);
  (void)value_field(L, -1, "text");
  text->data = lua_tolstring(L, -1, &text->length);
  return code;
}

int64_t task_error(lua_State *L, int status, struct slice *text)
{
  struct node *n = node_of(L);
  const char *place = watchdog_shortage();
  const bool is_crash = !task_is_answer(L, lua_gettop(L));
  if (is_crash && status == LUA_OK && contents_replace(L, -1) &&
      n->current->message.msg_id.is_there) { /* otherwise the text goes to the log */
    lua_pushfstring(L, "a handler has returned the error %s", lua_tostring(L, -1));
    node_log(n, slice_of(lua_tostring(L, -1)));
    lua_pushstring(L, withheld);
  }
  const int64_t code = task_read_error(L, status, text);
  if (is_crash && status == LUA_ERRMEM) { /* Lua skips the error handler, so log it here */
    struct error room;
    node_logf(n, "%s%s", place_of_shortage(n->current, &room), text->data);
    monitor_error(n, text->data);
  }
  /* `require` and other functions pass a memory error on as an ordinary error, and a __close
   * handler may replace the error. */
  const bool is_cut_short = status == LUA_ERRMEM || (is_crash && place != nullptr) ||
                            watchdog_is_shortage_uncaught() || n->current->lacked_memory;
  if (is_cut_short && status != LUA_OK && !n->current->is_retried)
    report_incomplete(n);
  return code;
}

/* --- requests that cannot be undone --------------------------------------------------- */

/* Names the running handler, for a line that a tail call has removed from the stack. */
static struct error place_of_handler(lua_State *L)
{
  struct error place = {"the handler"};
  lua_Debug handler;
  if (task_find_handler(L, &handler))
    error_set(&place, "%s:%d", handler.short_src, handler.currentline);
  return place;
}

static struct error place_of_change(lua_State *L)
{
  const struct task *t = node_of(L)->current;
  struct error place = place_of_handler(L);
  if (t->changed_at > 0)
    error_set(&place, "%s:%d", t->changed_in, t->changed_at);
  return place;
}

static struct error place_of_error(lua_State *L, int status)
{
  const struct node *n = node_of(L);
  const char *shortage = watchdog_shortage();
  struct error place = place_of_handler(L);
  if (status == LUA_ERRRUN && n->raised_in == n->current)
    error_set(&place, "%s", n->raised_at);
  else if (status == LUA_ERRMEM && shortage != nullptr && shortage[0] != '\0')
    error_set(&place, "%.*s", (int)(strlen(shortage) - strlen(": ")), shortage);
  return place;
}

void task_fail_by_fault(lua_State *L, int status)
{
  struct node *n = node_of(L);
  const char *why = undo_obstacle(n);
  n->undo.step.has_failed = true;
  if (why == nullptr || n->current->changed_at == 0)
    return;
  const struct error change = place_of_change(L), error = place_of_error(L, status);
  node_logf(n, "the change at %s stays after the error at %s, since %s", change.text, error.text,
            why);
}

bool task_fail_by_refusal(lua_State *L, const char *text)
{
  struct node *n = node_of(L);
  const char *why = undo_obstacle(n);
  n->undo.step.has_failed = true;
  if (why == nullptr)
    return true;
  const struct error change = place_of_change(L), error = place_of_error(L, LUA_ERRRUN);
  struct bytes all = {};
  const int result =
    bytes_format(&all, "%s. The client gets error 13, and the change at %s stays, since %s%c", text,
                 change.text, why, '\0');
  report_mistake(n, error.text, result == 0 ? all.data : text);
  bytes_free(&all);
  return false;
}

/* We cannot tell a count that would double from an index that would lack an entry. So the change
 * is an error, although its callback goes on. */
void task_report_replay(struct node *n)
{
  const struct task *t = n->current;
  if (t == nullptr || t->role != ROLE_REPLAY || t->changed_at <= 0 || n->undo.has_reported_replay)
    return;
  n->undo.has_reported_replay = true;
  struct error place;
  error_set(&place, "%s:%d", t->changed_in, t->changed_at);
  report_mistake(n, place.text,
                 "a callback cannot change a kept object while it hears of loaded data, so this "
                 "change is undone. Make it in the handler, or in node.on_init");
}

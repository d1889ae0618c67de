#include "node/tasks/undo.h"

#include "script/frames.h"
#include "script/state_data.h"

#include <lauxlib.h>

/* A step with more notes is final, since those of an endless loop would fill the memory. */
enum { NOTE_SLOTS = 4, MAX_SLOTS = 200'000 * NOTE_SLOTS, KEPT_SLOTS = 1000 };

void undo_open(lua_State *L)
{
  if (node_of(L)->undo.notes != nullptr)
    return;
  lua_State *notes = lua_newthread(L);
  (void)luaL_ref(L, LUA_REGISTRYINDEX);
  node_of(L)->undo.notes = notes;
}

void undo_keep(lua_State *L, struct undo_object *object, undo_ender *end)
{
  undo_open(L);
  lua_pushvalue(L, 1);
  (void)luaL_ref(L, LUA_REGISTRYINDEX);
  object->end = end;
  object->maker = 0;
  object->is_kept = true;
}

/* --- remembering ---------------------------------------------------------------------- */

void undo_check_role(lua_State *L)
{
  const struct task *t = node_of(L)->current;
  if (t == nullptr || t->role != ROLE_APPLY)
    return;
  const lua_Debug at = frames_script_line(L);
  lua_pushfstring(L,
                  "%s:%d: Raft's apply cannot change an object of durable.keep, since it runs "
                  "again after a restart. Put that data into Raft's state",
                  at.short_src, at.currentline);
  (void)lua_error(L);
}

/* The stack no longer has the line when an error comes, so each task notes that of its first change. */
static void note_line(lua_State *L, struct task *t, int level)
{
  lua_Debug at;
  t->changed_at = -1;
  if (frames_find_script(L, level, &at)) {
    memcpy(t->changed_in, at.short_src, sizeof t->changed_in);
    t->changed_at = at.currentline;
  }
}

bool undo_note_change(lua_State *L, bool is_kept, int level)
{
  struct node *n = node_of(L);
  struct task *t = n == nullptr ? nullptr : n->current;
  if (t == nullptr)
    return false;
  struct undo_step *step = &n->undo.step;
  if (t->role == ROLE_APPLY) { /* this change belongs to the entry, and not to the running task */
    if (is_kept)
      undo_check_role(L);
    return step->is_recording = false;
  }
  const bool is_replayed = is_kept && t->role == ROLE_REPLAY;
  if (t->changed_at == 0 && (task_is_request(t) || is_replayed))
    note_line(L, t, level);
  step->has_changes = true;
  step->has_kept_change |= is_kept;
  step->is_deliberate |= step->is_unwinding && t->has_lasting_change;
  if (!is_kept || !task_is_request(t))
    task_note_effect(n);
  t->may_add_data |= n->undo.has_own_class;
  return step->is_recording = is_replayed || !step->is_final;
}

bool undo_note_object(lua_State *L, struct undo_object *object, int level)
{
  struct node *n = node_of(L);
  if (undo_is_scratch(n, object->maker) || !undo_note_change(L, object->is_kept, level) ||
      object->is_listed)
    return false;
  object->next = n->undo.objects;
  n->undo.objects = object;
  return object->is_listed = n->undo.is_open = true;
}

/* Whether the two newest notes restore the same thing, as those of a loop do. */
static bool is_repeated(lua_State *notes)
{
  for (int i = -NOTE_SLOTS; i < -1; i++)
    if (!lua_rawequal(notes, i, i - NOTE_SLOTS))
      return false;
  return true;
}

void undo_add_note(lua_State *L)
{
  struct node *n = node_of(L);
  lua_State *notes = n->undo.notes;
  const int top = lua_gettop(notes);
  if (top >= MAX_SLOTS || !lua_checkstack(notes, NOTE_SLOTS)) {
    lua_pop(L, NOTE_SLOTS);
    task_note_effect(n);
    undo_end(L, false);
    return;
  }
  lua_xmove(L, notes, NOTE_SLOTS);
  n->undo.is_open = true;
  if (top > 0 && is_repeated(notes))
    lua_settop(notes, top);
}

/* --- going back ----------------------------------------------------------------------- */

static int apply_notes(lua_State *L)
{
  lua_State *notes = node_of(L)->undo.notes;
  for (; lua_gettop(notes) > 0; lua_settop(L, 0)) {
    lua_xmove(notes, L, NOTE_SLOTS); // a b c d
    if (lua_istable(L, 1)) {
      lua_pop(L, 1);
      lua_rawset(L, 1);
    } else {
      lua_call(L, NOTE_SLOTS - 1, 0);
    }
  }
  return 0;
}

/* Returns whether all notes were applied. They may pass the limit of memory, since that limit may be
 * why the step has failed. */
static bool apply_all_notes(lua_State *L)
{
  struct arena *memory = &state_data(L)->memory;
  const size_t reserve_bytes = memory->reserve_bytes;
  memory->reserve_bytes = memory->most_bytes / 2;
  lua_pushcfunction(L, apply_notes);
  const int status = lua_pcall(L, 0, 0, 0);
  memory->reserve_bytes = reserve_bytes;
  if (status != LUA_OK)
    lua_pop(L, 1);
  return status == LUA_OK;
}

void undo_end(lua_State *L, bool is_undone)
{
  static const char half[] = "there was no memory to undo a change, so this node's state may be "
                             "incomplete. Raise --max-memory and restart the node";
  struct node *n = node_of(L);
  struct undo *u = &n->undo;
  u->step.is_recording = false;
  if (!u->is_open)
    return;
  const int slots = lua_gettop(u->notes);
  bool is_whole = !is_undone || slots == 0 || apply_all_notes(L);
  if (slots > KEPT_SLOTS)
    (void)lua_resetthread(u->notes); /* this also frees its stack */
  else if (slots > 0)
    lua_settop(u->notes, 0);
  for (; u->objects != nullptr; u->objects = u->objects->next) {
    u->objects->is_listed = false;
    is_whole &= u->objects->end(L, u->objects, is_undone) == 0;
  }
  u->is_open = false;
  if (is_whole)
    return;
  node_logf(n, "hearsay: warning %s", half);
  node_declare(n, DECLARATION(DECLARE_PROBLEM, field_text(SLICE("hearsay memory")),
                              field_text(slice_of(half))));
}

void undo_set_role(lua_State *L, enum task_role role)
{
  struct task *t = node_of(L)->current;
  if (t == nullptr)
    return;
  if (t->role == ROLE_REPLAY || role == ROLE_REPLAY)
    undo_end(L, t->role == ROLE_REPLAY);
  t->role = role;
}

/* --- the end of a step ---------------------------------------------------------------- */

void undo_note_error(struct node *n, bool is_deliberate, bool is_refusal)
{
  if (n->current == nullptr)
    return;
  /* A refusal that the script passes on is still one, unless it may follow a clean-up. */
  n->undo.step.is_deliberate = is_deliberate && (!is_refusal || n->current->has_lasting_change);
  n->undo.step.is_unwinding = true;
}

static const char *obstacle_in_step(const struct undo *u)
{
  if (u->step.is_deliberate && u->step.has_changes)
    return "the script has raised that error itself, or has cleaned up after it";
  if (u->step.is_final)
    return "the handler has sent or started something, or changed an object that cannot go back";
  if (u->has_own_class && u->step.has_changes)
    return "the script keeps an object of its own class, which cannot go back";
  return nullptr;
}

const char *undo_obstacle(const struct node *n)
{
  const char *why = obstacle_in_step(&n->undo);
  return why == nullptr && n->current->has_lasting_change ? "the handler has waited since" : why;
}

static void warn_of_log(const struct task *t)
{
  struct node *n = t->node;
  if (!node_is_checked(n) || n->undo.has_warned_of_log || t->figure == nullptr)
    return;
  n->undo.has_warned_of_log = true;
  node_logf(n,
            "hearsay: warning the handler of \"%s\" changes both a kept object and a log of "
            "log.open, so a crash can keep one change without the other. Make the log with "
            "durable.keep(NAME, log.new())",
            t->figure->name);
}

/* Whether a step's notes stay until the next commit, for undo_to_commit. The gate holds all that
 * clients could learn of the changes, but other tasks keep their own accounts of what they see. */
static bool awaits_commit(const struct task *t)
{
  const struct node *n = t->node;
  return n->gate.store.has_opaque && !n->undo.step.is_final && t->src.length > 0 &&
         !node_has_id(n, t->src);
}

void undo_end_step(struct task *t)
{
  struct node *n = t->node;
  const struct undo_step *step = &n->undo.step;
  if (t->role == ROLE_REPLAY ||
      (step->has_failed && step->has_changes && obstacle_in_step(&n->undo) == nullptr)) {
    undo_end(n->L, true);
    return;
  }
  if (step->has_changes)
    t->may_add_data = t->has_lasting_change = true;
  if (step->has_kept_change && step->has_log_change)
    warn_of_log(t);
  if (!awaits_commit(t))
    undo_end(n->L, false);
}

void undo_to_commit(lua_State *L)
{
  struct node *n = node_of(L);
  n->undo.lost_serial = n->task_serial;
  undo_end(L, n->current == nullptr);
}

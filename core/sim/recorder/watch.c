#include "sim/recorder/watch.h"

#include "sim/recorder/snapshot_changes.h"

enum { VALUE_BYTES = 60, MAX_RESULTS = 4 };
enum { PRINT_WORK = 4 }; /* the work that is charged for matching or sorting one entry */

enum scope { SCOPE_VARIABLE, SCOPE_UPVALUE, SCOPE_ARGUMENT, SCOPE_LOCAL };

/* The variable that is being compared. Its new value is in the watch's `scratch`. */
struct look {
  struct watch *watch;
  const char *name;
  enum scope scope;
  const struct step_place *at;
};

static void print_scratch(struct watch *w)
{
  w->text->result |=
    snapshot_print(&w->scratch, snapshot_root(&w->scratch), VALUE_BYTES, &w->printed);
}

static void write_whole(struct watch *w)
{
  w->printed.length = 0;
  print_scratch(w);
  step_text_string(w->text, "whole", bytes_slice(&w->printed));
}

/* Records that a field has changed. Returns whether that change was already reported under another
 * variable's name. */
static bool is_reported(struct watch *w, uint64_t field)
{
  for (size_t i = 0; i < w->reported_count; i++)
    if (w->reported[i] == field)
      return true;
  if (field != 0 && w->reported_count < WATCH_REPORTED)
    w->reported[w->reported_count++] = field;
  return false;
}

/* Returns whether a change is part of the node's state, which means that it outlives the call. A
 * change inside a table argument is state, as when Raft's `apply` updates the table that it is
 * given. A change to the handler's message is not. */
static bool is_state(const struct look *l, struct snapshot_change change)
{
  if (l->scope == SCOPE_ARGUMENT)
    return change.field != 0 && !snapshot_is_message(&l->watch->scratch);
  return l->scope != SCOPE_LOCAL;
}

static void write_change(void *ctx, struct snapshot_change change)
{
  const struct look *l = ctx;
  struct watch *w = l->watch;
  w->variables.context.work += PRINT_WORK * (uint64_t)snapshot_root(&w->scratch)->span;
  if (is_reported(w, change.field) && l->scope != SCOPE_VARIABLE)
    return;
  step_text_event(w->text, change.is_added ? "add" : "set", l->at);
  step_text_string(w->text, "name", slice_of(l->name));
  step_text_string(w->text, "path", change.path);
  step_text_string(w->text, "value", change.value);
  step_text_flag(w->text, "is_state", is_state(l, change));
  if (l->scope == SCOPE_VARIABLE)
    write_whole(w);
}

static void keep_scratch(struct watch *w, struct snapshot *kept)
{
  const struct snapshot before = *kept;
  w->has_large_tables |= w->scratch.is_partial;
  *kept = w->scratch;
  w->scratch = before;
}

/* Writes the differences between `kept` and the new value in `scratch`, and then keeps the new
 * value. A new variable is not reported if it only holds code or the handler's message. */
static void compare(struct look l, struct snapshot *kept)
{
  struct watch *w = l.watch;
  if (w->text->result != 0)
    return;
  const size_t events = w->text->events;
  if (kept->entries.length > 0 ||
      !(snapshot_is_code(&w->scratch) || snapshot_is_message(&w->scratch)))
    w->text->result |= snapshot_changes(kept, &w->scratch, write_change, &l);
  if (l.scope == SCOPE_VARIABLE && kept->entries.length > 0 && w->text->events == events &&
      kept->texts.length != w->scratch.texts.length) { /* a timer in the variable has ended */
    step_text_event(w->text, "update", nullptr);
    step_text_string(w->text, "name", slice_of(l.name));
    write_whole(w);
  }
  keep_scratch(w, kept);
}

void watch_variables(struct watch *w, const struct step_place *at)
{
  w->reported_count = 0;
  for (size_t i = 0; i < w->variables.count; i++) {
    w->text->result |= variables_copy(&w->variables, i, &w->scratch);
    compare((struct look){w, w->variables.all[i].name, SCOPE_VARIABLE, at}, &w->values[i]);
  }
}

/* --- a call -------------------------------------------------------------------- */

static void pop_into_scratch(struct watch *w, lua_State *L)
{
  lua_xmove(L, w->variables.stack, 1);
  w->text->result |= snapshot_take(&w->scratch, &w->variables.context, w->variables.stack);
  lua_pop(w->variables.stack, 1);
}

/* Pops a variable's value from the stack, and compares it with the copy in `slot`. If `l.at` is
 * NULL, it only updates the copy and reports nothing. */
static void look_at(struct look l, lua_State *L, struct watch_slot *slot)
{
  pop_into_scratch(l.watch, L);
  if (slot->name != l.name)
    slot->value.entries.length = 0;
  slot->name = l.name;
  if (l.at != nullptr)
    compare(l, &slot->value);
  else
    keep_scratch(l.watch, &slot->value);
}

static bool is_variable(const struct variables *v, const void *id)
{
  for (size_t i = 0; i < v->count; i++)
    if (v->all[i].id == id)
      return true;
  return false;
}

static void look_at_upvalues(struct watch *w, lua_State *L, lua_Debug *call,
                             const struct step_place *at)
{
  (void)lua_getinfo(L, "uf", call); // function
  for (int i = 1; i <= call->nups; i++)
    if (!is_variable(&w->variables, lua_upvalueid(L, -1, i)))
      look_at((struct look){w, lua_getupvalue(L, -1, i), SCOPE_UPVALUE, at}, L,
              &w->upvalues[i - 1]);
  lua_pop(L, 1);
}

/* Returns whether the value at the top of the stack is the table that `slot` held before. */
static bool has_same_table(const struct watch_slot *slot, lua_State *L)
{
  return slot->name != nullptr && slot->value.entries.length > 0 && lua_istable(L, -1) &&
         snapshot_root(&slot->value)->value.type == SNAPSHOT_TABLE &&
         snapshot_root(&slot->value)->value.bits == (uintptr_t)lua_topointer(L, -1);
}

static void look_at_locals(struct watch *w, lua_State *L, lua_Debug *call,
                           const struct step_place *at)
{
  const char *name;
  int count = 0;
  for (; count < WATCH_SLOTS && (name = lua_getlocal(L, call, count + 1)) != nullptr; count++) {
    struct watch_slot *slot = &w->locals[count];
    const enum scope scope = count < call->nparams ? SCOPE_ARGUMENT : SCOPE_LOCAL;
    if (count >= w->local_count)
      slot->name = nullptr;
    if (name[0] != '(' && strcmp(name, "_") != 0) {
      look_at((struct look){w, name, scope, at}, L, slot);
      continue;
    }
    /* This slot has no named local. If a local has just left its scope here, the last line of its
     * block may have changed its table, so compare that table once more. */
    if (has_same_table(slot, L))
      look_at((struct look){w, slot->name, scope, at}, L, slot);
    else
      lua_pop(L, 1);
    slot->name = nullptr;
  }
  w->local_count = count;
  w->variables.context.work += (uint64_t)count;
}

void watch_enter(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at)
{
  w->local_count = 0;
  look_at_upvalues(w, L, call, nullptr);
  look_at_locals(w, L, call, at);
}

void watch_call(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at)
{
  look_at_upvalues(w, L, call, at);
  look_at_locals(w, L, call, at);
}

void watch_results(struct watch *w, lua_State *L, lua_Debug *call)
{
  w->printed.length = 0;
  for (int i = 0; i < call->ntransfer; i++) {
    w->text->result |= bytes_append_slice(&w->printed, slice_of(i > 0 ? ", " : ""));
    if (i == MAX_RESULTS || lua_getlocal(L, call, call->ftransfer + i) == nullptr) {
      w->text->result |= bytes_append_slice(&w->printed, SLICE(".."));
      break;
    }
    pop_into_scratch(w, L);
    if (w->text->result != 0)
      return;
    w->variables.context.work += PRINT_WORK * (uint64_t)snapshot_root(&w->scratch)->span;
    print_scratch(w);
  }
  if (w->printed.length > 0)
    step_text_string(w->text, "value", bytes_slice(&w->printed));
}

void watch_free(struct watch *w)
{
  for (size_t i = 0; i < w->variables.count; i++)
    snapshot_free(&w->values[i]);
  for (size_t i = 0; i < WATCH_SLOTS; i++) {
    snapshot_free(&w->locals[i].value);
    snapshot_free(&w->upvalues[i].value);
  }
  snapshot_free(&w->scratch);
  bytes_free(&w->printed);
  variables_free(&w->variables);
}

/* undo.h - takes back the changes of a request whose handler fails.
 *
 * A *step* is the run of a task from one wait to the next. While a step of a request changes kept
 * objects, they remember how to go back. If a bug, a limit or a refusal of the library ends the
 * step, they do so before any other task runs and before the store commits. So nobody else has seen
 * the changes.
 *
 * A step is undone wholly or not at all. It becomes *final* when it does something that cannot be
 * taken back: it sends a message, starts a task or a timer, or changes an object that is not kept.
 * An object that the task has made itself does not count, like any other table of the script.
 * Once a task has both left a change and had a final step, all its later steps are final. They may
 * give back what it has reserved for a request that has failed, and an undo would take that again.
 *
 * Nor is a step undone that the script ends with its own call of `error`, or whose __close handlers
 * clean up after an earlier step. The script has then chosen the state that it leaves. */
#ifndef HEARSAY_NODE_TASKS_UNDO_H
#define HEARSAY_NODE_TASKS_UNDO_H

#include "node/tasks/task_data.h"

/* Prepares a node for its kept objects. Call it before the first of them changes. Raises. */
void undo_open(lua_State *L);

/* Makes the object at index 1, whose part this is, a kept one. Call it in a node. Raises. */
void undo_keep(lua_State *L, struct undo_object *object, undo_ender *end);

/* Returns the `maker` for a new object. `n` may be null. */
static inline uint64_t undo_maker(const struct node *n)
{
  return n != nullptr && task_is_request(n->current) ? n->current->serial : 0;
}

/* Whether the running task has made the object of this `maker`. */
static inline bool undo_is_scratch(const struct node *n, uint64_t maker)
{
  return maker != 0 && maker == undo_maker(n);
}

/* Raises if the running code must not change kept objects. Call it only in a node. */
void undo_check_role(lua_State *L);

/* Call this for each change of an object, once nothing can refuse that change. Returns whether the
 * object must remember how to go back. Raises as undo_check_role if the object is kept. The script's
 * call is at `level` of the stack or above. Each level that we need not look at saves time. */
bool undo_note_change(lua_State *L, bool is_kept, int level);

/* The same for an object that is written in C. Returns true only when the object must begin to
 * remember. It then goes on until its `end` is called. */
[[nodiscard]] bool undo_note_object(lua_State *L, struct undo_object *object, int level);

/* Pops the four values of a note for the change that is under way. An undo sets a[b] to c if `a` is
 * a table, and otherwise calls a(b, c, d). Call it only if the step `is_recording`. */
void undo_add_note(lua_State *L);

/* Forgets all that the objects remember, after they have gone back if `is_undone`. */
void undo_end(lua_State *L, bool is_undone);

/* Sets the role of the running task, and undoes the changes of a replay that ends. */
void undo_set_role(lua_State *L, enum task_role role);

/* Call this in the message handler of an error of the running task. */
void undo_note_error(struct node *n, bool is_deliberate, bool is_refusal);

/* Returns why the running task leaves an effect if it fails now, or null if it leaves none. */
const char *undo_obstacle(const struct node *n);

/* Call this after a step, if it has changes or the node's undo is open. No task may be running. */
void undo_end_step(struct task *t);

/* Call this when the script's own classes have gone back to the last commit. It undoes the clients'
 * changes to the other objects since then, as far as no other task may have seen them. The requests
 * that are under way can then no longer succeed. */
void undo_to_commit(lua_State *L);

#endif

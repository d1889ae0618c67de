/* task_errors.h - reports the errors of tasks to the log and the platform. */
#ifndef HEARSAY_NODE_TASKS_TASK_ERRORS_H
#define HEARSAY_NODE_TASKS_TASK_ERRORS_H

#include "node/tasks/task_data.h"

/* The error handler for lua_pcall. It logs an error with its traceback, and returns the error's
 * text. An error object of hearsay.errors is returned unchanged, and is not logged. */
int task_handle_error(lua_State *L);

/* Returns whether the value at `index` has the fields `code` and `text`, as the errors of
 * hearsay.errors do. */
bool task_is_answer(lua_State *L, int index);

/* Returns whether the library has raised such an error to refuse a call, as opposed to the script
 * raising it on purpose. */
bool task_is_refusal(lua_State *L, int index);

/* Returns the code of the error at the top of the stack, and sets `text`, which the stack keeps
 * alive. `status` is the result of lua_pcall; LUA_OK means that the handler has returned the error
 * instead of raising it. This function needs no node, so the simulator's services use it too. */
int64_t task_read_error(lua_State *L, int status, struct slice *text);

/* As task_read_error, for the running task. It keeps a table's contents out of the text. If the
 * task has run out of memory, it also reports that the node's state may be incomplete. */
int64_t task_error(lua_State *L, int status, struct slice *text);

/* Has the running step of a request undone (undo.h), after a bug or a limit, or logs which change
 * stays. `status` is that of lua_pcall; LUA_OK means that the handler's reply cannot be sent. */
void task_fail_by_fault(lua_State *L, int status);

/* The same after a refusal. Returns whether the request then has had no effect. Otherwise its client
 * must not get that definite error, and this reports an uncaught error of the script. */
[[nodiscard]] bool task_fail_by_refusal(lua_State *L, const char *text);

/* Logs an error of the running task that cannot be sent as a reply. If the script has raised it,
 * the log names the line, and the platform is told that the task has died. */
void task_report_unheard(struct node *n, const char *text, bool was_raised);

/* Reports that the node's state may be incomplete, if the script's code has run out of memory. Call
 * it when the library has caught an error from that code. */
void task_note_failure(struct node *n);

/* Logs and records that a task has run out of memory. Call it when the task waits in a __close
 * handler while the memory error unwinds its stack. */
void task_note_waiting_close(struct task *t);

/* Finds the file and the first line of the running handler, as `short_src` and `currentline`.
 * Returns whether the handler is the script's own. */
int task_find_handler(lua_State *L, lua_Debug *handler);

/* Finds the script's file and line at which a task waits for a reply. If a tail call has removed
 * that line from the stack, it uses the first line of the task's handler, or the line that spawned
 * the task. Only `short_src` and `currentline` of the place are set. Returns 1, or 0 for a task of
 * the library. */
int task_find_place(const struct task *t, lua_Debug *place);

/* Call this before the running task changes its role. If it has changed a kept object while it
 * heard of loaded data, that is reported as an error of the script, once for each node. */
void task_report_replay(struct node *n);

#endif

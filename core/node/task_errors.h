/* task_errors.h - reports the errors of tasks to the log and the platform. */
#ifndef HEARSAY_NODE_TASK_ERRORS_H
#define HEARSAY_NODE_TASK_ERRORS_H

#include "node/task_data.h"

/* For lua_pcall: logs an error with its traceback and leaves its text; an error object of
 * hearsay.errors stays as it is. */
int task_handle_error(lua_State *L);

/* The code and the text of the error at the top of the stack, after lua_pcall has returned
 * `status`; LUA_OK stands for an error that was returned. The stack keeps the text. If a lack of
 * memory has ended the task, it reports that. */
int64_t task_error(lua_State *L, int status, struct slice *text);

/* Logs an error of the running task that no reply can carry. If it was raised, the line is named,
 * and the platform hears that the task has died. */
void task_report_unheard(struct node *n, const char *text, int was_raised);

/* Call it when code of the script has ended with an error that only the library has caught. If it
 * has lacked memory, the node reports that its state may be incomplete. */
void task_note_failure(struct node *n);

/* Call it when a task waits while it passes on a memory error. */
void task_note_waiting_close(struct task *t);

/* Finds the file and the first line of the running handler, as `short_src` and `currentline`.
 * Returns whether the handler is the script's own. */
int task_find_handler(lua_State *L, lua_Debug *handler);

#endif

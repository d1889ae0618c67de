/* task.h - a coroutine of a node, which runs a handler, a timer's function or a spawned function.
 * Other tasks run while it waits.
 *
 * The node reuses a finished coroutine, unless the script has seen it through coroutine.running. */
#ifndef HEARSAY_NODE_TASKS_TASK_H
#define HEARSAY_NODE_TASKS_TASK_H

#include "node/tasks/task_data.h"

/* Wraps the coroutine library, so that a script cannot resume or close a task. Raises. */
void task_open(lua_State *L);

/* Makes a task that will call `function`. Returns NULL on out of memory. */
struct task *task_new(struct node *n, enum task_kind kind, lua_CFunction function);

/* Returns 0; or -1 with `e` filled if `more` new tasks would exceed the limit. */
[[nodiscard]] int task_check_limit(const struct node *n, size_t more, struct error *e);

/* Starts or resumes a task with the arguments at the top of its stack. Returns 0 when it waits or
 * has ended; or -1 with `e` filled when it ran out of memory outside a protected call. */
[[nodiscard]] int task_run(struct task *t, int arguments, struct error *e);

/* The same, and logs a failure. */
void task_resume(struct task *t, int arguments);

/* For task_new: calls the script's function at 1 with the other arguments, and logs errors. */
int task_call(lua_State *L);

/* Moves the whole stack, a function and its arguments, to a new task. The caller starts it with
 * task_sleep or task_wait_in. Raises on out of memory. */
struct task *task_spawn(lua_State *L);

/* Calls fn for each task that waits. It must leave the stacks as they were. */
void task_each_waiting(struct node *n, void (*fn)(void *ctx, const struct task *t), void *ctx);

/* --- waiting: the caller yields after each of these ----------------------------------------- */

/* Returns the running task. Raises if it cannot wait here; `what` names the function that tried. */
struct task *task_that_may_wait(lua_State *L, const char *what);

void task_sleep(struct task *t, int64_t duration_us);

/* Sends the body at `index` of the task's stack. The task resumes with the body of the reply; or
 * with nil, and whether the node's input has ended. Returns 0, or -1 with `e` filled. */
[[nodiscard]] int task_request(struct task *t, struct slice dest, int index, int64_t timeout_us,
                               struct error *e);

/* Requests leave at the end of a turn. Call this then, with the turn's first msg_id. */
void task_start_time_outs(struct node *n, int64_t first_id);

/* Makes all open requests time out in the next turn. */
void task_fail_requests(struct node *n);

/* Puts a task into a wait queue. task_wake_all resumes them in the next turn, oldest first. */
void task_wait_in(struct task *t, struct heap *queue);
void task_wake_all(struct heap *queue);

/* The same for the oldest task of a queue that is not empty. Returns that task. */
struct task *task_wake_first(struct heap *queue);

/* As task_wait_in, with a time-out. The queue must live as long as the task waits. */
void task_wait_at_most(struct task *t, struct heap *queue, int64_t timeout_us);

#endif

/* handover.h - resumes the tasks that queue for a lock or a group commit.
 *
 * A turn is one iteration of the node's event loop. If each queued task had to wait for a turn of
 * its own, these tasks would starve on a busy node. If all ran in one turn, timers and input would
 * starve. So the queued tasks get a share of each turn: a few milliseconds, or as long as the turn
 * has taken so far, whichever is longer. The remaining tasks are postponed, and keep their order.
 * The node's `ready_requests` counts those that handle requests, for admission.h. */
#ifndef HEARSAY_NODE_TASKS_HANDOVER_H
#define HEARSAY_NODE_TASKS_HANDOVER_H

#include "node/tasks/task_data.h"

/* Wakes the task that is next in a lock's queue, as task_wake_all would. If that task hands the
 * lock over before it waits again, its successor may run in the same turn. `waiting` is the number
 * of tasks in the queue. They all count as requests if the next task handles a request. */
void handover_to_next(struct heap *queue, uint32_t waiting);

/* Wakes all tasks that wait for a batch, such as a group commit. It is like task_wake_all, but the
 * tasks run only within the share. */
void handover_to_all(struct heap *queue);

/* If any tasks are postponed, queues the running task behind them. Returns whether it did, in which
 * case the task must yield. */
int handover_wait_for_postponed(struct task *t);

/* Gives the rest of the share to the postponed tasks, and sets the node's `is_behind`. Call it at
 * the end of each turn. */
void handover_end_turn(struct node *n);

#endif

/* handover.h - resumes the tasks that queue for a lock or a group commit.
 *
 * A turn for each would starve them on a busy node, and one turn for all would starve timers and
 * input. So they get a share of each turn: a few milliseconds, or as long as the turn has taken
 * before them. The rest are postponed, and keep their order. The node's `ready_requests` counts
 * the requests among them, for admission.h. */
#ifndef HEARSAY_NODE_HANDOVER_H
#define HEARSAY_NODE_HANDOVER_H

#include "node/task_data.h"

/* As task_wake_all, for the one task that is next at a lock. If that task hands over before it
 * waits again, its successor may run in the same turn. `waiting` is the number of tasks at the
 * lock. They all count as requests if the next task is a request. */
void handover_to_next(struct heap *queue, uint32_t waiting);

/* As task_wake_all, for the callers of a batch. */
void handover_to_all(struct heap *queue);

/* Queues the running task behind the postponed ones, if any. Returns whether it must yield. */
int handover_wait_for_postponed(struct task *t);

/* Gives the rest of the share to the postponed tasks, and sets the node's `is_behind`. Call it at
 * the end of each turn. */
void handover_end_turn(struct node *n);

#endif

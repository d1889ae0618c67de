/* intake.h - decides whether a node has the memory and the disk to take new data from a client.
 *
 * --max-memory is a soft limit. While the live data exceeds it, the sets, the logs and the library
 * refuse a client's new data with error 11, and its earlier changes are undone (tasks/undo.h). All
 * other work goes on, up to the hard limit of script/limits.h: reads, removals, timers, the messages
 * of peers, and each request that has passed the check or has had an effect that stays. So no change
 * stops halfway, and the other nodes can always take a change that one node has acknowledged.
 *
 * A step that has removed data may also add as much, as when it notes the last job that it has taken
 * from a queue. Otherwise such a script could never empty a full node.
 *
 * A large request is also refused if its copies might not fit below the hard limit.
 *
 * At the hard limit an allocation can fail on almost any line, so a task may stop halfway after
 * all. The node cannot tell whether that task had changed anything, so it warns even if the script
 * recovers. Once enough memory is free again, our scripts behave as follows:
 *
 * - Echo, unique ids and 3a have nothing to repair.
 * - 3c, 3d, 3e, gossip links and the policies hub and batch recover, since peers resend the missing
 *   values. The counters, g_set and crdt.map recover, since the replicas merge again.
 * - 5b reads its data from lin-kv again. Raft loads its snapshot, and applies the log again.
 * - An outbox repeats a failed `receive` if it has a `snapshot` function. After a failed `add` it
 *   then sends a snapshot, so 6b and 6c recover.
 * - 3b and 5c may diverge for good, since a change may reach only some nodes. Durable 5c may stall
 *   or hide messages until the node restarts.
 *
 * No script recovers while its state is too large for the hard limit. */
#ifndef HEARSAY_NODE_INTAKE_H
#define HEARSAY_NODE_INTAKE_H

#include "node/tasks/task_data.h"

/* Call this before the running task adds data: the values from index `first` to the top of the
 * stack. Raises error 11 of hearsay.errors if the node refuses. May collect garbage, and so run
 * finalizers. Does nothing outside a node. */
void intake_check(lua_State *L, int first);

/* Notes that the running task has removed an item of so many bytes. Does nothing outside a node. */
void intake_note_freed(lua_State *L, size_t bytes);

/* If the memory is full, pushes that error and returns true, whatever the running task has done.
 * It is for a call that may fail at any time, such as a change of Raft. Raises. */
[[nodiscard]] bool intake_push_refusal(lua_State *L);

/* Returns whether the node would refuse even a small request. Call it between turns. May collect
 * garbage. */
bool intake_is_full(struct node *n);

/* The part of intake_check that concerns the disk (disk/reserve.h). Call it in a node, before a
 * stored change that needs no memory. */
void intake_check_disk(lua_State *L);

/* Call this in a node, in place of those checks, before the running task removes stored data. A
 * removal may use the disk's reserve, since it will free more. It is refused only if the disk has
 * less room than `min_room_bytes`. Raises as intake_check. */
void intake_check_removal(lua_State *L, uint64_t min_room_bytes);

#endif

/* gate.h - the output gate: no message leaves a node before the writes that it may depend on are on
 * disk.
 *
 * A script can pass data between its tasks in any variable, so a message may depend on every change
 * that was made before it. While a gated log has such a change that is not synced, the gate holds
 * the message, and starts a sync at the end of the turn. All changes of that turn share the sync.
 * Messages leave in the order in which the script has sent them.
 *
 * If a sync fails, as on a full disk, a held message may still leave in these cases:
 *
 * - It is an error reply, which acknowledges nothing.
 * - Its task has neither made nor read an unsynced change of a log, and the script has called sync
 *   itself for each failed change. Such a script knows of the failure.
 * - Its task has neither made nor read an unsynced change, and has just read from a log on disk. So
 *   a full disk does not stop the reads of synced data.
 *
 * Any other reply becomes error 13, and any other message is dropped, as the network may drop it.
 * The next message tries the sync again.
 *
 * A node that has no gated log pays only for the test of `is_used`. */
#ifndef HEARSAY_NODE_DISK_GATE_H
#define HEARSAY_NODE_DISK_GATE_H

#include "node/node_data.h"

struct durable;

/* --- the logs ------------------------------------------------------------------------------ */

/* Makes later messages wait until all present changes of a log are synced. */
void gate_note_change(struct durable *d);

/* Notes that the running task has read data which is durable once the log is synced up to
 * `position`. */
void gate_note_read(struct durable *d, uint64_t position);

/* Notes that the running task has called sync for the log, and so will learn of a failure. */
void gate_note_script_sync(struct durable *d);

/* Call this before anybody starts a sync of the log, and when a sync or a compaction has ended. */
void gate_before_sync(struct durable *d);
void gate_after_sync(struct durable *d);

/* Call this before a log is closed. If messages may depend on its changes, this syncs them, which
 * blocks the node. Returns 0; or -1 with `e` filled if that loses a change without the script's
 * knowledge. */
[[nodiscard]] int gate_close_log(struct durable *d, struct error *e);

/* Pops a function, which the gate then calls before each message. A store that keeps its data in
 * Lua uses that call to append its changes to its log. Raises. */
void gate_add_store(lua_State *L);

/* --- the messages -------------------------------------------------------------------------- */

/* Calls the functions of gate_add_store. Returns 0, or -1 with `e` filled. */
[[nodiscard]] int gate_collect(struct node *n, lua_State *L, struct error *e);

static inline bool gate_is_closed(const struct gate *g)
{
  return g->is_used && (g->logs != nullptr || g->held.length > 0);
}

/* Holds a copy of a line, which ends in a newline. Returns 0, or -1 on out of memory. */
[[nodiscard]] int gate_hold(struct node *n, struct slice dest, struct slice line, bool is_error);

static inline size_t gate_held_bytes(const struct gate *g)
{
  return g->held.length - g->first;
}

/* Call this whenever a task waits or ends, if the gate `is_used`. */
void gate_end_step(struct gate *g);

/* Drops the held messages, and forgets the logs. They can then be closed without a sync. */
void gate_free(struct gate *g);

#endif

/* gate.h - the output gate: no message leaves a node before the writes that it may depend on are on
 * disk.
 *
 * A script can pass data between its tasks in any variable, so a message may depend on every change
 * that was made before it. While a gated log or the store has such a change that is not synced, the
 * gate holds the message, and starts a sync at the end of the turn. All changes of that turn share
 * the sync. Messages leave in the order in which the script has sent them. Changes that no message
 * follows are synced within a quarter of a second.
 *
 * If the sync fails, only error replies leave, since they acknowledge nothing. Any other reply
 * becomes error 13, and any other message is dropped, as the network may drop it. The gate keeps
 * trying the sync. A disk that fills up does not get that far: see reserve.h.
 *
 * The gate commits the store's changes only between tasks. So the changes that a task makes between
 * two waits are in one commit, even if it sends a message in between.
 *
 * A node that has neither pays only for the test of `is_used`. */
#ifndef HEARSAY_NODE_DISK_GATE_H
#define HEARSAY_NODE_DISK_GATE_H

#include "node/node_data.h"

struct durable;

/* --- the logs ------------------------------------------------------------------------------ */

/* Makes all changes of a log hold the gate. */
void gate_add_log(struct durable *d);

/* Makes later messages wait until all present changes of a log are synced. */
void gate_note_change(struct durable *d);

/* Call this before anybody starts a sync of the log, and when a sync or a compaction has ended. */
void gate_before_sync(struct durable *d);
void gate_after_sync(struct durable *d);

/* Call this before a log is closed. If messages may depend on its changes, this syncs them, which
 * blocks the node. Returns 0; or -1 with `e` filled if that loses a change. */
[[nodiscard]] int gate_close_log(struct durable *d, struct error *e);

/* --- the store ----------------------------------------------------------------------------- */

/* Pops two functions, which must not wait. The lower one commits the store's changes to the log `d`.
 * It ends with gate_store_committed. The upper one answers gate_store_has_unreported. Raises. */
void gate_store_open(lua_State *L, struct durable *d);

/* Whether an object that does not report its changes has changed since the last commit. This
 * runs the script's code, and raises. */
[[nodiscard]] bool gate_store_has_unreported(lua_State *L);

/* Notes a change of the script, which later messages wait for. */
void gate_store_change(struct node *n);

/* Notes a change that no message waits for, such as a value that a peer has stored already. */
void gate_store_news(struct node *n);

/* Refuses the held messages that may depend on a change which no commit has, since it is lost. */
void gate_store_lose(struct node *n);

/* Notes that the store's log has all changes so far. `has_own_change` says that the commit has found
 * a change of the script in an object that does not report its changes. */
void gate_store_committed(struct node *n, bool has_own_change);

/* --- the messages -------------------------------------------------------------------------- */

/* Whether a message that the running task sends now must go to gate_hold. The host's own refusals
 * depend on no data, and come from no task. */
static inline bool gate_must_hold(const struct node *n)
{
  const struct gate *g = &n->gate;
  return g->is_used && n->current != nullptr &&
         (g->logs != nullptr || g->held.length > 0 || g->store.stamp != 0 || g->store.has_opaque);
}

/* Holds a copy of a line, which ends in a newline. Returns 0, or -1 on out of memory. */
[[nodiscard]] int gate_hold(struct node *n, struct slice dest, struct slice line, bool is_error);

static inline size_t gate_held_bytes(const struct gate *g)
{
  return g->held.length - g->first;
}

/* Syncs all changes before the node ends, and logs a failure. This blocks. */
void gate_flush(struct node *n);

/* Drops the held messages, and forgets the logs. They can then be closed without a sync. */
void gate_free(struct gate *g);

#endif

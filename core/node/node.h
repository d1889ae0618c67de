/* node.h - one node: a Lua state with a script's handlers, driven from outside.
 *
 * The owner hands the node its lines, and asks for its next deadline. The node reaches the outside
 * only through the platform, and never blocks. It belongs to one thread at a time. */
#ifndef HEARSAY_NODE_NODE_H
#define HEARSAY_NODE_NODE_H

#include "node/node_data.h"

/* A deadline that never comes. */
#define NODE_NEVER INT64_MAX

/* Makes a node and its Lua state, with the default limits unless `options` has others. If `counts`
 * is set, the watchdog counts all instructions. The platform must outlive the node. Returns NULL
 * with `e` filled on failure. */
struct node *node_new(const struct platform *platform, const struct state_options *options,
                      int counts, struct error *e);

/* NULL is allowed. */
void node_free(struct node *n);

/* Runs the script's main part, which declares the handlers. The words are its arguments. Returns 0,
 * or -1 with one line in `e` that has file and line number. */
[[nodiscard]] int node_load(struct node *n, const char *path, int word_count, char *const *words,
                            struct error *e);

/* Handles one message, without its newline. */
void node_receive(struct node *n, struct slice line);

/* Refuses the line that is being received: logs the reason, and sends an error reply if the line
 * names its sender. */
void node_refuse(struct node *n, int64_t code, const char *text);

/* Refuses a line that is longer than --max-line. `start` is its beginning. */
void node_refuse_long_line(struct node *n, struct slice start);

/* Runs the tasks and timers that are due. Call it after node_receive, and at the deadline. */
void node_advance(struct node *n);

/* The next deadline on the platform's monotonic clock, or NODE_NEVER. O(1). */
int64_t node_next_deadline_us(const struct node *n);

/* How many bytes the node has taken since a task began to wait for a sync that has not ended. */
int64_t node_disk_lag_bytes(const struct node *n);

/* No more lines will come: requests fail at once, and handlers can finish. */
void node_close_input(struct node *n);

/* Calls fn for each message type that has a handler, in byte order. */
void node_each_type(struct node *n, void (*fn)(void *ctx, struct slice type), void *ctx);

/* Asks the library about the script, between two turns: see lua/hearsay/internal/inspection.lua.
 * Appends the answer, and returns 0. Returns -1 if the library fails, as on out of memory. */
[[nodiscard]] int node_inspect(struct node *n, const char *question, struct bytes *answer);

#endif

/* describe.h - writes a report for the user on what a node is waiting for, how much memory it uses,
 * and what it has counted.
 *
 * Like stacks.h, this runs no Lua code and creates no Lua object. The text is printable, and its
 * length is bounded. */
#ifndef HEARSAY_NODE_INSPECT_DESCRIBE_H
#define HEARSAY_NODE_INSPECT_DESCRIBE_H

#include "node/node_data.h"

/* Appends the report to `to`. Call it between turns with `running` NULL, or from a hook of the Lua
 * state `running`. `now_us` is on the node's monotonic clock. Returns 0, or -1 on out of memory.
 * O(tasks + timers + sets + logs). */
[[nodiscard]] int describe(struct node *n, lua_State *running, int64_t now_us, struct bytes *to);

#endif

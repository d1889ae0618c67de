/* describe.h - says for a person what a node waits for, what it holds, and what it has counted.
 *
 * Like stacks.h, this runs no Lua code and makes no Lua object. The text is printable ASCII, except
 * for the names of Lua files, and its length has a bound. */
#ifndef HEARSAY_NODE_INSPECT_DESCRIBE_H
#define HEARSAY_NODE_INSPECT_DESCRIBE_H

#include "node/node_data.h"

/* Appends lines. Call it between turns with `running` NULL, or from a hook of the state `running`.
 * `now_us` is by the node's monotonic clock. Returns 0, or -1 on out of memory. O(tasks + timers +
 * sets + logs). */
int describe(struct node *n, lua_State *running, int64_t now_us, struct bytes *to);

#endif

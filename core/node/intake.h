/* intake.h - decides whether a node has the memory to take new data from a client.
 *
 * --max-memory is a soft limit. While the live data exceeds it, the sets, the logs and the library
 * refuse a client's new data with error 11, before they have changed anything. All other work goes
 * on, up to the hard limit of script/limits.h: reads, removals, timers, the messages of peers, and
 * each request that has begun to change something. So no change stops halfway, and the other nodes
 * can always take a change that one node has acknowledged.
 *
 * A large request is also refused if its copies might not fit below the hard limit. */
#ifndef HEARSAY_NODE_INTAKE_H
#define HEARSAY_NODE_INTAKE_H

#include "node/task_data.h"

/* Call this before the running task adds data. Raises error 11 of hearsay.errors if the node
 * refuses. May collect garbage, and so run finalizers. Does nothing outside a node. */
void intake_check(lua_State *L);

#endif

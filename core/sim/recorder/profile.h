/* profile.h - measures where a simulated node spends its Lua instructions.
 *
 * It takes a sample whenever the watchdog's instruction hook runs, and allocates nothing in the Lua
 * state. So profiling does not change the run, and the profile is deterministic. */
#ifndef HEARSAY_SIM_RECORDER_PROFILE_H
#define HEARSAY_SIM_RECORDER_PROFILE_H

#include "node/node_data.h"

/* Starts to count the node's instructions by call stack. A stack is the name of the task, followed
 * by FILE:LINE of each call, outermost first, separated by zero bytes. `stacks` must outlive the
 * node. */
void profile_start(struct node *n, struct tally *stacks);

#endif

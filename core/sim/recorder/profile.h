/* profile.h - where a simulated node spends its Lua instructions.
 *
 * It takes a sample whenever the watchdog counts, and allocates nothing in the Lua state. So the
 * run stays the same, and the profile repeats. */
#ifndef HEARSAY_SIM_RECORDER_PROFILE_H
#define HEARSAY_SIM_RECORDER_PROFILE_H

#include "node/node_data.h"

/* Counts instructions by stack from now on. A stack is the name of the task, and then FILE:LINE of
 * each call from the outermost, with zero bytes between them. `stacks` must outlive the node. */
void profile_start(struct node *n, struct tally *stacks);

#endif

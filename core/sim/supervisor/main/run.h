/* run.h - runs the threads of a node, and moves virtual time on. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_RUN_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_RUN_H

#include "sim/supervisor/tracee/node.h"

/* Queues the input for the program's stdin. Then runs threads until all wait, or for a millisecond.
 * Returns the time at which the node wants to run again. */
int64_t run_threads(int64_t now, struct slice input);

#endif

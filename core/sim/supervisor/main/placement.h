/* placement.h - keeps the simulator, the supervisor and the program on one processor. Only one of
 * them runs at a time, and waking another processor costs several times as much as a switch. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_PLACEMENT_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_PLACEMENT_H

/* Moves us and all threads of the node to a processor, unless that is -1. New threads inherit it. */
void placement_follow(int processor);

#endif

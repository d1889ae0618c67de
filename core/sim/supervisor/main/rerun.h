/* rerun.h - runs a server's node again from its start, without the simulator.
 *
 * We learn that a thread spins only after it has spun for some real time. If it counts its tries,
 * its state is then not repeatable. But a node's behaviour depends only on its turns. So we record
 * them, replay them all, and this time single-step that thread: see scheduler/spinning.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_MAIN_RERUN_H
#define HEARSAY_SIM_SUPERVISOR_MAIN_RERUN_H

#include "base/bytes.h"

/* Keeps a turn that the simulator has sent. */
void rerun_record(struct slice turn);

/* Call this after a failure. If a rerun may avoid the failure, it begins the rerun and returns 1.
 * Otherwise it returns 0. */
int rerun_begin(void);

/* Returns whether a rerun is under way. If so, stores its next turn in `turn`. */
bool rerun_next_turn(struct slice *turn);

/* Call this with the messages of each answer. Returns whether the simulator already has this
 * answer. Fails the node if the rerun has sent different messages than the run. */
int rerun_repeats_answer(struct slice messages);

#endif

/* rerun.h - runs a server's node again from its start, without the simulator.
 *
 * We learn that a thread spins only after it has spun for some real time. If it counts its tries, its
 * state is then not repeatable. But a node follows from its turns alone. So we keep them, take them
 * all again, and this time single-step that thread: see scheduler/spinning.h. */
#ifndef HEARSAY_SUPERVISOR_MAIN_RERUN_H
#define HEARSAY_SUPERVISOR_MAIN_RERUN_H

#include "base/bytes.h"

/* Keeps a turn that the simulator has sent. */
void rerun_record(struct slice turn);

/* Call it after a failure. Returns whether a rerun may avoid that, and has begun. */
int rerun_begin(void);

/* Returns whether a rerun is under way. Then `turn` gets its next one. */
int rerun_next_turn(struct slice *turn);

/* Call it with the messages of each answer. Returns whether the simulator already has this answer.
 * Fails if the rerun has sent other messages than the run. */
int rerun_repeats_answer(struct slice messages);

#endif

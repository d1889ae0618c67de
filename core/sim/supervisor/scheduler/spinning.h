/* spinning.h - a thread that spins without a system call until another thread changes memory, as
 * Go's collector does at times. No other thread runs meanwhile, so the spin would never end.
 *
 * The watchdog interrupts a thread that computes for long, and we step it. If its registers and all
 * memory return to an earlier state, it is in a cycle. We then step it to the state of that cycle
 * with the smallest hash, and stall it. That state does not depend on when we looked, so the run
 * repeats.
 *
 * A thread that counts its tries is in no cycle, and the watchdog fails the node. A server then
 * runs again (main/rerun.h). From the same stop on, that thread now takes a fixed number of single
 * steps between stalls, until its next call. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_SPINNING_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_SPINNING_H

#include "sim/supervisor/tracee/node.h"

enum spinning {
  SPINNING_STALLED,
  SPINNING_NOT,    /* the thread must go on, and gets no signal */
  SPINNING_STOPPED /* at a call or a signal; `status` says which, as waitpid does */
};

/* Steps a thread that the watchdog has interrupted, and stalls it if it is in a cycle. */
enum spinning spinning_look(struct thread *t, int *status);

/* Call this whenever a thread is about to run. If the thread is known to spin, this steps it. If a
 * step delivers the signal, *signal_number becomes 0. Fails the node after some seconds in a
 * cycle. */
enum spinning spinning_resume(struct thread *t, long *signal_number, int *status);

/* Prepares a new run. */
void spinning_reset(void);

/* Prepares a rerun, in which the thread that ran last is stepped. Returns 0 if that would not help. */
int spinning_plan_steps(void);

#endif

/* spinning.h - a thread that spins without a system call until another thread changes memory, as
 * Go's collector does at times. No other thread runs meanwhile, so it would never end.
 *
 * The watchdog interrupts a thread that computes for long, and we step it. If its registers and all
 * memory come back to what they were, it is in a cycle. We then take it to the state of that cycle
 * with the least hash, and stall it. That state does not depend on when we looked, so the run
 * repeats. */
#ifndef HEARSAY_SUPERVISOR_SCHEDULER_SPINNING_H
#define HEARSAY_SUPERVISOR_SCHEDULER_SPINNING_H

#include "supervisor/tracee/node.h"

enum spinning {
  SPINNING_STALLED,
  SPINNING_NOT,    /* the thread must go on, and gets no signal */
  SPINNING_STOPPED /* at a call or a signal; `status` says which, as waitpid does */
};

/* Looks at a thread that the watchdog has interrupted. */
enum spinning spinning_look(struct thread *t, int *status);

/* Looks again at one that was stalled for that, as t->spin says. Fails after some seconds of it. */
enum spinning spinning_look_again(struct thread *t, int *status);

#endif

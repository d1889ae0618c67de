/* watchdog.h - waits for a thread to stop, and ends the run if it does not. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_WATCHDOG_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_WATCHDOG_H

#include "sim/supervisor/tracee/node.h"

enum { WATCHDOG_BUSY_S = 4 }; /* of processor time */

/* From now on a timer interrupts the supervisor's blocking calls twice a second.
 * `name_of_call` names a system call in which a thread blocks. */
void watchdog_start(const char *(*name_of_call)(long number));

/* Calls waitpid for `which` (-1 for any thread) while thread `t` runs. Fails the node if `t`
 * computes for seconds without a stop, or blocks in the kernel. A loaded machine causes neither.
 * Before that, it interrupts a busy thread with SIGSTOP up to t->probes times, so that the caller
 * can check for a spin. */
pid_t watchdog_wait(struct thread *t, pid_t which, int *status);

/* Fails the node because a thread has run for WATCHDOG_BUSY_S seconds without a system call. */
[[noreturn]] void watchdog_fail_busy(const struct thread *t);

#endif

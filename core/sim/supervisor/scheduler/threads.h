/* threads.h - the threads and processes of a node: their births, their signals and their ends. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_THREADS_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_THREADS_H

#include "sim/supervisor/tracee/node.h"

#include <signal.h>

/* Registers a stopped child of the supervisor as a root process of the node, and returns the
 * process. */
struct process *threads_add_root(pid_t pid);

/* Lets a thread run until it stops at a call, starts another thread, spins, or ends. If it ends, it
 * is freed. Returns whether it has stopped at a call. */
int threads_resume(struct thread *t);

/* Releases the robust mutexes of a process that is about to end, since other processes may wait for
 * them. */
void threads_end_process(const struct process *p);

/* Sends a signal as signals_send does. SIGKILL frees the threads of the process at once. */
void threads_signal(struct process *p, struct thread *t, const siginfo_t *info);

/* Returns whether the node has ended. A server ends when any of its programs ends. Any other node
 * ends when its first process has ended and no other process can write to stdout. */
bool threads_are_done(void);

/* Kills and reaps all processes. */
void threads_kill_all(void);

#endif

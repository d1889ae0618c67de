/* threads.h - the threads and processes of a node: their births, their signals and their ends. */
#ifndef HEARSAY_SUPERVISOR_SCHEDULER_THREADS_H
#define HEARSAY_SUPERVISOR_SCHEDULER_THREADS_H

#include "supervisor/tracee/node.h"

#include <signal.h>

/* Makes a stopped child a process of the node, and returns that. */
struct process *threads_add_root(pid_t pid);

/* Lets a thread run until it stops at a call, starts another thread, spins, or ends. If it ends, it
 * is freed. Returns whether it has stopped at a call. */
int threads_resume(struct thread *t);

/* Prepares the end of all threads of a process. */
void threads_end_process(const struct process *p);

/* Sends a signal as signals_send does. SIGKILL frees the threads of the process at once. */
void threads_signal(struct process *p, struct thread *t, const siginfo_t *info);

/* Whether the first process has ended, and no other can write to stdout; or whether any program of a
 * server has ended. */
int threads_are_done(void);

/* Kills and reaps all processes. */
void threads_kill_all(void);

#endif

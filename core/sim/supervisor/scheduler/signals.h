/* signals.h - sends signals within the node.
 *
 * The kernel keeps and delivers them. We choose the thread as Linux would, wake it, and replace the
 * real ids in what a handler gets. Signals that stop a process never reach the kernel: the scheduler
 * passes over its threads. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_SIGNALS_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_SIGNALS_H

#include "sim/supervisor/tracee/node.h"

#include <signal.h>

#define SIGNAL_BIT(number) (UINT64_C(1) << ((number) - 1))

struct signal_sets {
  uint64_t pending, blocked, caught;
  uint64_t ignored; /* includes the signals that are ignored by default */
};

/* Reads the thread's signal sets from /proc, which is slow. No signal that we have sent is pending
 * unless t->is_signalled is set. */
struct signal_sets signals_of(const struct thread *t);

/* Returns whether the delivery of a signal would end the thread's process. */
bool signals_is_fatal(const struct thread *t, int number);

/* Sends a signal to a thread, or with NULL to the process. `info` is what the handler will get. */
void signals_send(struct process *p, struct thread *t, const siginfo_t *info);

/* Makes the threads of a process look for a signal that the kernel may have sent. */
void signals_wake_all(const struct process *p);

/* Wakes a thread of `parent` to look for the SIGCHLD that the kernel may have sent. Also wakes the
 * threads that wait for a child. */
void signals_note_child(const struct process *parent);

/* Wakes the waiting threads to which the kernel has sent SIGIO, or the signal of F_SETSIG. */
void signals_look_for_io(void);

/* Rewrites the kernel's siginfo for a signal that `p` receives, so that the program sees the
 * original code and virtual ids. */
void signals_translate(const struct process *p, siginfo_t *info);

/* Sets the function that signals_translate calls to complete the siginfo of a timer's signal. */
void signals_on_timer(void (*complete)(const struct process *p, siginfo_t *info));

#endif

/* shortcuts.h - frequent calls that need no stop: getpid, gettid, waking a futex, writing to stdout
 * or stderr, and the sleeps of monitor.h. They are about half of all calls.
 *
 * When such a call stops a thread for the first time, we patch the instruction before it with a
 * jump to our code in the shared pages, as the debugger rr does. That code answers from struct
 * shortcuts, or notes there what to do, and we do it at the next stop. No other thread runs in
 * between. If the code cannot help, it goes on to the call.
 *
 * For a server, that code also lets the kernel run two calls that cannot block: epoll with a
 * time-out of 0, and a read from a connection or a pipe with O_NONBLOCK. They are nearly half of
 * the stops of a server in Go. This requires a stop at each close, which would change the runs of
 * programs that are not servers. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_SHORTCUTS_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_SHORTCUTS_H

#include "sim/supervisor/scheduler/descriptors.h"

/* Fills in struct shortcuts for a thread. Call this before the thread runs. */
void shortcuts_open(const struct thread *t);

/* Applies the wake-ups, output and sleeps that the shortcuts have recorded. Call this after a
 * thread has run. Returns the number of calls that the thread made without a stop. */
long shortcuts_collect(void);

/* Patches the site of the thread's current call to use the shortcuts, if possible. Each site is
 * tried once. */
void shortcuts_offer(const struct thread *t);

/* Lets later reads from `d` run without a stop, if the node is a server and `d` has O_NONBLOCK. The
 * thread must be stopped at a read from `d`. */
void shortcuts_allow_reads(const struct thread *t, const struct descriptor *d);

/* Makes reads from a descriptor stop again. An `fd` of -1 means all descriptors of the process. */
void shortcuts_forget_fd(struct process *p, int fd);

/* Makes reads stop again for all descriptors of all processes. */
void shortcuts_forget_reads(void);

#endif

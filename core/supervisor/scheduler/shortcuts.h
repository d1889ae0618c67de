/* shortcuts.h - frequent calls that need no stop: getpid, gettid, waking a futex, writing to stdout
 * or stderr, and the sleeps of monitor.h. They are about half of all calls.
 *
 * When such a call stops a thread for the first time, we patch the instruction before it with a jump
 * to our code in the shared pages, as the debugger rr does. That code answers from struct shortcuts,
 * or notes there what to do, and we do it at the next stop. No other thread runs in between. If the
 * code cannot help, it goes on to the call.
 *
 * For a server, that code also lets the kernel run two calls that cannot block: epoll without a
 * time-out, and a read from a connection or a pipe with O_NONBLOCK. They are nearly half of the stops
 * of a server in Go. We must then hear of each close, which would change the runs of other programs. */
#ifndef HEARSAY_SUPERVISOR_SCHEDULER_SHORTCUTS_H
#define HEARSAY_SUPERVISOR_SCHEDULER_SHORTCUTS_H

#include "supervisor/scheduler/descriptors.h"

/* Before a thread runs. */
void shortcuts_open(const struct thread *t);

/* After a thread has run. Returns the number of calls that it made without a stop. */
long shortcuts_collect(void);

/* Patches the place of the thread's call, if it can. Each place is tried once. */
void shortcuts_offer(const struct thread *t);

/* Lets later reads from the descriptor of the thread's read go without a stop, if that has
 * O_NONBLOCK. */
void shortcuts_allow_reads(const struct thread *t, const struct descriptor *d);

/* Ends that for a descriptor of a process, or with -1 for all of its descriptors. */
void shortcuts_forget_fd(struct process *p, int fd);

/* Ends it in all processes. */
void shortcuts_forget_reads(void);

#endif

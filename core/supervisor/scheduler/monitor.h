/* monitor.h - the monitor thread of Go's runtime, sysmon. Each message wakes it, and it then polls
 * with sleeps of 20 us until it has seen the reader of stdin blocked for 10 ms. Those sleeps would be
 * half of all stops, and most of all turns.
 *
 * So it runs when the other threads have done their work. It takes two short sleeps, which need no
 * stop. That is enough to free a processor that a blocked goroutine holds, if another one needs it.
 * The third sleep lasts for the 10 ms. Go itself lets the sleeps grow to that length.
 *
 * A timer of Go wakes both the monitor and a thread in epoll. We let them share one turn. */
#ifndef HEARSAY_SUPERVISOR_SCHEDULER_MONITOR_H
#define HEARSAY_SUPERVISOR_SCHEDULER_MONITOR_H

#include "supervisor/tracee/node.h"

/* Whether a thread's new call, a sleep of so many ns, is such a sleep. C libraries use another call. */
int monitor_is_short_sleep(const struct thread *t, int64_t ns);

/* Counts such a sleep. Returns how much longer it lasts. */
int64_t monitor_count_sleep(struct thread *t);

/* The short sleeps that a thread has left; 0 unless it is a monitor. */
int monitor_sleeps_left(const struct thread *t);

/* How long a thread that is due may wait for a turn that comes anyway. */
int64_t monitor_patience(const struct thread *t);

/* The time-out of a thread's epoll_wait. Go rounds its time-outs down to milliseconds, and then waits
 * for one more. So in a process with a monitor we add that one at once. */
int monitor_epoll_ms(const struct thread *t, int ms);

#endif

/* monitor.h - the monitor thread of Go's runtime, sysmon. Each message wakes it, and it then polls
 * with sleeps of 20 us until it has seen the reader of stdin blocked for 10 ms. Those sleeps would be
 * half of all stops, and most of all turns.
 *
 * So it runs when the other threads have done their work. It takes two short sleeps, which need no
 * stop. That is enough to free a processor that a blocked goroutine holds, if another one needs it.
 * The third sleep lasts for the 10 ms. Go itself lets the sleeps grow to that length.
 *
 * A timer of Go wakes both the monitor and a thread in epoll. We let them share one turn. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_MONITOR_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_MONITOR_H

#include "sim/supervisor/tracee/node.h"

/* Returns whether a thread's new call, a sleep of `ns`, is a short sleep of Go's monitor. Go calls
 * nanosleep, while C libraries use another call. */
bool monitor_is_short_sleep(const struct thread *t, int64_t ns);

/* Counts a short sleep, and marks the thread as a monitor. Returns the time to add to the sleep. */
int64_t monitor_count_sleep(struct thread *t);

/* Returns the short sleeps that a thread has left; 0 unless it is a monitor. */
int monitor_sleeps_left(const struct thread *t);

/* Returns how long a thread's wake-up may be delayed so that it shares a turn with another thread.
 * This is 0 except for a monitor in its long sleep. */
int64_t monitor_patience(const struct thread *t);

/* Returns the time-out to use for an epoll_wait of `ms`. Go rounds its time-outs down to
 * milliseconds, and then waits for another millisecond. So in a process with a monitor we add that
 * millisecond at once. */
int monitor_epoll_ms(const struct thread *t, int ms);

#endif

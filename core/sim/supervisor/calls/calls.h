/* calls.h - the handlers of system calls, except those about files (files/files.h).
 *
 * A call is tried when its thread is chosen, and again after each wake-up. A handler returns the
 * call's result, with errors as -errno, or one of the values below. */
#ifndef HEARSAY_SIM_SUPERVISOR_CALLS_CALLS_H
#define HEARSAY_SIM_SUPERVISOR_CALLS_CALLS_H

#include "sim/supervisor/tracee/node.h"

#define CALL_PARK (-5000L)   /* the call has to wait */
#define CALL_KERNEL (-5001L) /* the kernel may run it: it will not block */

/* These results mean that a signal has interrupted the call. With CALL_RESTART, the kernel repeats
 * the call if the signal handler has SA_RESTART, and otherwise the call fails with EINTR. With
 * CALL_RESTART_ALWAYS, the kernel always repeats the call. */
#define CALL_RESTART (-512L)
#define CALL_RESTART_ALWAYS (-513L)

enum { FREE_POLLS = 16 }; /* see schedule_spin */

/* --- waits.c: time-outs and sleeps -------------------------------------- */

enum { WAIT_RELATIVE = -1 };

/* Converts a timespec (`unit` is 1) or a timeval (`unit` is US) to ns. Returns -EINVAL if the time
 * is invalid. */
int64_t wait_ns_of(const int64_t time[2], int64_t unit);

/* At the first try of a call, sets the thread's deadline from the timespec or timeval at `address`,
 * unless the address is 0. `clock` is the id of the clock for an absolute time, or WAIT_RELATIVE.
 * Returns 0, or -errno. */
int wait_read_timeout(struct thread *t, long address, int64_t unit, int clock);
/* At the first try of a call, sets the thread's deadline `ms` ahead, unless `ms` is negative. */
void wait_set_timeout_ms(struct thread *t, int ms);

/* Stores `ns` as a timespec or timeval, unless the address is 0. Returns 0, or -EFAULT. */
int wait_write_time(const struct thread *t, long address, int64_t ns, int64_t unit);
/* Stores the time left until the thread's deadline, if it has a deadline. */
void wait_write_rest(const struct thread *t, long address, int64_t unit);

/* Gives the result of a call that cannot proceed: `timed_out` if the deadline has passed,
 * `interrupted` if a signal is pending, and otherwise CALL_PARK. */
long wait_or(struct thread *t, long timed_out, long interrupted);

/* Like wait_or, for a call that uses the signal mask at the address `mask`, if not 0, while it
 * waits. Returns 0 after a time-out, and -EINTR or CALL_KERNEL after a signal. */
long wait_masked(struct thread *t, long mask);

/* Waits for one of the signals in `wanted`. Returns CALL_KERNEL once a signal is pending, -EAGAIN
 * after a time-out, and otherwise CALL_PARK. */
long wait_for_signals(struct thread *t, uint64_t wanted);

/* Counts a request of a batch as done. The next one waits as a new call would. */
void wait_next_request(struct thread *t);

long call_sleep(struct thread *t);

/* --- futex.c ------------------------------------------------------------ */

long call_futex(struct thread *t);

/* --- polls.c: waiting until descriptors are ready ----------------------- */

long call_epoll(struct thread *t);
long call_poll(struct thread *t);
long call_select(struct thread *t);

/* --- processes.c: their ids, and their ends ----------------------------- */

/* Returns whether `id`, a pid argument of kill or wait4, selects the process `p`. */
bool processes_is_meant(const struct thread *t, int id, const struct process *p);

/* Returns the id of the process behind a pidfd, or -errno. */
int processes_id_of_fd(const struct thread *t, long fd);

long call_wait(struct thread *t);
long call_exit(struct thread *t);
long call_exit_group(struct thread *t);
long call_id(struct thread *t);
long call_group(struct thread *t);

/* Handles a call whose first argument is a pid or tid: the kernel runs the call with the real
 * id. */
long call_with_id(struct thread *t);

/* --- signalling.c: sending and awaiting signals ------------------------- */

long call_kill(struct thread *t);
long call_sigsuspend(struct thread *t);
long call_sigtimedwait(struct thread *t);

/* --- signal_fds.c ------------------------------------------------------- */

/* Removes all signalfds. Call this at each start, since their processes have been freed. */
void signal_fds_reset(void);

/* Makes each signalfd readable if a signal in its mask is pending for this thread, and unreadable
 * otherwise. */
void signal_fds_refresh(const struct thread *t);

/* Returns whether a descriptor is a signalfd. If so, stores its set of signals in `mask`. */
bool signal_fds_has(const struct thread *t, int fd, uint64_t *mask);

/* Reads pending signals into a buffer. Returns the bytes, or -errno. */
long signal_fds_read(struct thread *t, uint64_t mask, long address, size_t room);

long call_signalfd(struct thread *t);

/* --- clocks.c ----------------------------------------------------------- */

/* The time on any clock, as a thread sees it. Returns ns, or -EINVAL. */
int64_t clocks_read(const struct thread *t, int clock);

/* Returns whether a clock of processor time is that of a single thread. */
bool clocks_is_of_thread(int clock);

long call_clock(struct thread *t);
long call_usage(struct thread *t);

/* Stores a struct rusage with a processor time, unless the address is 0. Returns 0, or -EFAULT. */
int clocks_write_usage(const struct thread *t, long address, int64_t used);

/* --- machine.c: random bits, memory, processors and priorities ---------- */

long call_machine(struct thread *t);
long call_affinity(struct thread *t);
long call_priority(struct thread *t);

/* --- shared_memory.c ---------------------------------------------------- */

/* Removes all segments. They outlive a kill, but not a power failure. */
void shared_memory_reset(void);

long call_shared_memory(struct thread *t);

/* --- users.c ------------------------------------------------------------ */

/* Returns whether `asked`, an argument of a call such as setresuid, leaves `id` unchanged. */
bool users_keeps(long asked, unsigned id);

long call_user(struct thread *t);

/* --- timers.c ----------------------------------------------------------- */

/* Removes all timers. Call this at each start, since their processes have been freed. */
void timers_reset(void);

/* Fires the timers that are due, and removes those that have ended with their program. Returns when
 * the next one is due. */
int64_t timers_fire(void);

/* Removes the timerfds that were closed, so that no epoll reports them. */
void timers_forget_closed(void);

long call_itimer(struct thread *t);
long call_timer(struct thread *t);
long call_timerfd(struct thread *t);

#endif

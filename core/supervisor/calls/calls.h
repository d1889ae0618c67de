/* calls.h - the handlers of system calls, except those about files (files/files.h).
 *
 * A call is tried when its thread is chosen, and again after each wake-up. A handler returns the
 * call's result, with errors as -errno, or one of the values below. */
#ifndef HEARSAY_SUPERVISOR_CALLS_CALLS_H
#define HEARSAY_SUPERVISOR_CALLS_CALLS_H

#include "supervisor/tracee/node.h"

#define CALL_PARK (-5000L)   /* the call has to wait */
#define CALL_KERNEL (-5001L) /* the kernel may run it: it will not block */

/* A signal has interrupted the call. The kernel repeats it after the handler: the first if the
 * handler has SA_RESTART, and otherwise it fails with EINTR; the second always. */
#define CALL_RESTART (-512L)
#define CALL_RESTART_ALWAYS (-513L)

enum { FREE_POLLS = 16 }; /* see schedule_spin */

/* --- waits.c: time-outs and sleeps -------------------------------------- */

enum { WAIT_RELATIVE = -1 };

/* Turns seconds and a rest in `unit` (1 or US) into ns. Returns -EINVAL if they are no time. */
int64_t wait_ns_of(const int64_t time[2], int64_t unit);

/* At the first try, sets the deadline from two such numbers, unless the address is 0. `clock` is the
 * id of the clock for an absolute time, or WAIT_RELATIVE. Returns 0, or -errno. */
int wait_read_timeout(struct thread *t, long address, int64_t unit, int clock);
void wait_set_timeout_ms(struct thread *t, int ms);

/* Stores a time as two numbers, unless the address is 0. Returns 0, or -EFAULT. */
int wait_write_time(const struct thread *t, long address, int64_t ns, int64_t unit);
void wait_write_rest(const struct thread *t, long address, int64_t unit);

/* For a call that cannot go on: returns its result after a time-out or a signal, or CALL_PARK. */
long wait_or(struct thread *t, long timed_out, long interrupted);

/* The same for a call that blocks the signals at `mask` while it waits. The mask may be 0. */
long wait_masked(struct thread *t, long mask);

/* The same for a call that waits for some signals. Returns CALL_KERNEL once one is there. */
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

/* Whether a pid argument of kill or wait4 means a process. */
int processes_is_meant(const struct thread *t, int id, const struct process *p);

/* The id of the process behind a pidfd, or -errno. */
int processes_id_of_fd(const struct thread *t, long fd);

long call_wait(struct thread *t);
long call_exit(struct thread *t);
long call_exit_group(struct thread *t);
long call_id(struct thread *t);
long call_group(struct thread *t);

/* For a call whose first argument is an id, and that the kernel can run with the real one. */
long call_with_id(struct thread *t);

/* --- signalling.c: sending and awaiting signals ------------------------- */

long call_kill(struct thread *t);
long call_sigsuspend(struct thread *t);
long call_sigtimedwait(struct thread *t);

/* --- signal_fds.c ------------------------------------------------------- */

/* Removes all. A start must do so, since their processes have been freed. */
void signal_fds_reset(void);

/* Makes each signalfd as ready as it is for this thread. */
void signal_fds_refresh(const struct thread *t);

/* Whether a descriptor is a signalfd. Then `mask` gets its signals. */
int signal_fds_has(const struct thread *t, int fd, uint64_t *mask);

/* Reads pending signals into a buffer. Returns the bytes, or -errno. */
long signal_fds_read(struct thread *t, uint64_t mask, long address, size_t room);

long call_signalfd(struct thread *t);

/* --- clocks.c ----------------------------------------------------------- */

/* The time on any clock, as a thread sees it. Returns ns, or -EINVAL. */
int64_t clocks_read(const struct thread *t, int clock);

/* Whether a clock of processor time is that of a single thread. */
int clocks_is_of_thread(int clock);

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

/* Whether an argument that may change an id leaves it as it is. */
int users_keeps(long asked, unsigned id);

long call_user(struct thread *t);

/* --- timers.c ----------------------------------------------------------- */

/* Removes all timers. A start must do so, since their processes have been freed. */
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

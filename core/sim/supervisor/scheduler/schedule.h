/* schedule.h - chooses which thread runs, how long its calls take, and when it stalls. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_SCHEDULE_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_SCHEDULE_H

#include "sim/supervisor/tracee/node.h"

enum call_kind {
  CALL_QUIET,   /* takes no time and changes no choice, so a cache on disk cannot change a run */
  CALL_RUNTIME, /* takes a microsecond, and another thread may run next */
  /* Like CALL_RUNTIME, but the program's own code makes it; most stalls happen at these calls. */
  CALL_EFFECT
};

/* Prepares a start of the program. All its choices and random bits follow from the seed. */
void schedule_reset(uint64_t seed);

/* Queues a line for the program's stdin, and ends the stalls that wait for input. */
void schedule_take_input(struct slice line);

/* Returns how many bytes of queued input the program has not read yet. */
size_t schedule_unread_bytes(void);

/* Ends the stalls that wait for input, without queueing a line. A server needs this, since its
 * messages come through its sockets. */
void schedule_end_stalls(void);

/* Chooses a thread that can run, or returns NULL. */
struct thread *schedule_choose(void);

/* Returns whether no other thread can run now. */
bool schedule_is_alone(const struct thread *t);

/* Returns whether some thread waits for nothing but its turn, or the end of a stall. */
bool schedule_is_busy(void);

/* Returns the earliest time at which a thread must run, or `latest` if that is earlier. */
int64_t schedule_first_ready_at(int64_t latest);

/* Advances the clock by the cost of a new call, and may stall the thread. */
void schedule_charge(struct thread *t, enum call_kind kind);

/* Advances the clock by the cost of the calls that a thread has made without a stop. */
void schedule_charge_shortcuts(long calls);

/* Adds to the processor time of a thread. */
void schedule_note_use(struct thread *t, int64_t ns);

/* Notes that we have answered a system call. Another thread may run next, unless `kind` is
 * CALL_QUIET. */
void schedule_note_answer(enum call_kind kind);

/* Notes that all threads are waiting. This resets the cost of a call, which grows while the node
 * stays busy. */
void schedule_note_rest(void);

/* Notes that a call found nothing to do. After `free_spins` of them in a row the thread pauses, and
 * the pauses grow to a millisecond. So a busy loop lets time pass and other threads run. */
void schedule_spin(struct thread *t, int free_spins);

#endif

/* futex_queue.h - the threads that wait at a futex. The kernel never sees these waits, so we decide
 * the order of wake-ups: first come, first served.
 *
 * A futex is identified by a process and an address. With `is_shared`, it also matches the same
 * location of a shared mapping at any other address, in any process. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_FUTEX_QUEUE_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_FUTEX_QUEUE_H

#include "sim/supervisor/tracee/node.h"

#include <linux/futex.h>

/* Puts a thread at the end of a queue. */
void futex_join(struct thread *t, long address, uint32_t bits, bool is_shared);

/* Takes a thread out of its queue, and wakes it. */
void futex_release(struct thread *t);

/* Returns the longest-waiting thread at a futex whose bitset overlaps `bits`, or NULL. */
struct thread *futex_first(const struct process *p, long address, uint32_t bits, bool is_shared);

/* Wakes up to `max` threads at a futex whose bitsets overlap `bits`. Returns how many it has
 * woken. */
long futex_wake(const struct process *p, long address, long max, uint32_t bits, bool is_shared);

/* Passes a futex with priority inheritance from `t` to its first waiter, or frees it. `flags` is 0
 * or FUTEX_OWNER_DIED. Returns 0, or -EFAULT. */
int futex_hand_over(const struct thread *t, long address, uint32_t flags, bool is_shared);

/* Marks the robust mutexes of a thread that is about to end, and wakes their waiters. The kernel
 * would not do so, since the mutexes hold the thread's virtual id. */
void futex_abandon(const struct thread *t);

#endif

/* The call futex. It never reaches the kernel: the waiters are in scheduler/futex_queue.h. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/futex_queue.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <time.h>

#define ANY FUTEX_BITSET_MATCH_ANY

enum { LOCK_PI2 = 13 }; /* older headers lack it */

struct futex_request {
  int command, is_shared, clock;
  long address, second_address;
  int value;        /* the value that a waiter expects, or how many threads to wake */
  long timeout_at;  /* in the commands that wait */
  int second_count; /* in the others: how many to move or wake at the second address */
  uint32_t operand; /* the bits of a waiter, the value for a requeue, or an encoded operation */
};

static struct futex_request decode(const long a[6])
{
  return (struct futex_request){.command = (int)a[1] & FUTEX_CMD_MASK,
                                .is_shared = !(a[1] & FUTEX_PRIVATE_FLAG),
                                .clock =
                                  a[1] & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                                .address = a[0],
                                .second_address = a[4],
                                .value = (int)a[2],
                                .timeout_at = a[3],
                                .second_count = (int)a[3],
                                .operand = (uint32_t)a[5]};
}

/* Wakes up to `max` waiters. Like Linux, it wakes one waiter even if the program asks for none. */
static long wake(const struct thread *t, const struct futex_request *r, long address, int max,
                 uint32_t bits)
{
  return futex_wake(t->process, address, max > 0 ? max : 1, bits, r->is_shared);
}

/* Returns 0 if the futex has this value, or -errno. */
static int expect(const struct thread *t, const struct futex_request *r, long expected)
{
  uint32_t value;
  if (tracee_peek(t, r->address, &value, sizeof value) != 0)
    return -EFAULT;
  return value == (uint32_t)expected ? 0 : -EAGAIN;
}

/* Keeps a thread waiting in its futex queue. Returns CALL_PARK, or the call's result once the
 * thread is woken, times out or gets a signal. */
static long stay(struct thread *t, long interrupted)
{
  const long result = t->futex.address == 0 ? 0 : wait_or(t, -ETIMEDOUT, interrupted);
  if (result != CALL_PARK)
    t->futex.address = 0;
  return result;
}

static long wait_at(struct thread *t, const struct futex_request *r, uint32_t bits, int clock)
{
  if (!t->is_retry) {
    int error = bits == 0 ? -EINVAL : wait_read_timeout(t, r->timeout_at, 1, clock);
    if (error == 0)
      error = expect(t, r, r->value);
    if (error != 0)
      return error;
    futex_join(t, r->address, bits, r->is_shared);
  }
  return stay(t, r->timeout_at != 0 ? -EINTR : CALL_RESTART);
}

/* Wakes some waiters, and moves others to the second futex. A waiter of another process is woken
 * instead of moved. Such a spurious wake-up is allowed, since the waiter checks the value again. */
static long requeue(const struct thread *t, const struct futex_request *r)
{
  if (r->value < 0 || r->second_count < 0)
    return -EINVAL;
  const long woken = futex_wake(t->process, r->address, r->value, ANY, r->is_shared);
  long moved = 0;
  for (struct thread *next;
       moved < r->second_count &&
       (next = futex_first(t->process, r->address, ANY, r->is_shared)) != nullptr;
       moved++)
    if (next->process == t->process && r->second_address != r->address)
      futex_join(next, r->second_address, next->futex.bits, r->is_shared);
    else
      futex_release(next);
  return woken + moved;
}

/* --- FUTEX_WAKE_OP ------------------------------------------------------ */

static int32_t twelve_bits(uint32_t word)
{
  return (int32_t)(word & 0x7ff) - (int32_t)(word & 0x800);
}

/* Changes the second futex, wakes at the first, and wakes at the second if its old value passes a
 * test. */
static long wake_and_change(const struct thread *t, const struct futex_request *r)
{
  const uint32_t code = r->operand, change = code >> 28 & 7, test = code >> 24 & 15;
  const uint32_t operand =
    code >> 28 & FUTEX_OP_OPARG_SHIFT ? 1u << (code >> 12 & 31) : (uint32_t)twelve_bits(code >> 12);
  uint32_t old;
  if (change > FUTEX_OP_XOR || test > FUTEX_OP_CMP_GE)
    return -ENOSYS;
  if (tracee_peek(t, r->second_address, &old, sizeof old) != 0)
    return -EFAULT;
  const int32_t left = (int32_t)old, right = twelve_bits(code);
  const uint32_t changed[] = {[FUTEX_OP_SET] = operand,
                              [FUTEX_OP_ADD] = old + operand,
                              [FUTEX_OP_OR] = old | operand,
                              [FUTEX_OP_ANDN] = old & ~operand,
                              [FUTEX_OP_XOR] = old ^ operand};
  const int passes[] = {[FUTEX_OP_CMP_EQ] = (left == right), [FUTEX_OP_CMP_NE] = (left != right),
                        [FUTEX_OP_CMP_LT] = (left < right),  [FUTEX_OP_CMP_LE] = (left <= right),
                        [FUTEX_OP_CMP_GT] = (left > right),  [FUTEX_OP_CMP_GE] = (left >= right)};
  if (tracee_poke(t, r->second_address, &changed[change], sizeof old) != 0)
    return -EFAULT;
  const long count = wake(t, r, r->address, r->value, ANY);
  return count + (passes[test] ? wake(t, r, r->second_address, r->second_count, ANY) : 0);
}

/* --- priority inheritance: the futex has the id of its owner ------------ */

static long lock(struct thread *t, const struct futex_request *r, bool may_wait, int clock)
{
  const long address = r->address;
  uint32_t value;
  if (t->is_retry)
    return stay(t, CALL_RESTART_ALWAYS);
  if (tracee_peek(t, address, &value, sizeof value) != 0)
    return -EFAULT;
  const int owner = (int)(value & FUTEX_TID_MASK);
  if (owner == 0) {
    value |= (uint32_t)t->id;
    return tracee_poke(t, address, &value, sizeof value);
  }
  if (owner == t->id)
    return -EDEADLK;
  if (node_thread(owner) == nullptr)
    return -ESRCH;
  value |= FUTEX_WAITERS;
  int error = may_wait ? wait_read_timeout(t, r->timeout_at, 1, clock) : -EAGAIN;
  if (error == 0)
    error = tracee_poke(t, address, &value, sizeof value);
  if (error != 0)
    return error;
  futex_join(t, address, ANY, r->is_shared);
  return stay(t, CALL_RESTART_ALWAYS);
}

static long unlock(const struct thread *t, const struct futex_request *r)
{
  uint32_t value;
  if (tracee_peek(t, r->address, &value, sizeof value) != 0)
    return -EFAULT;
  if ((value & FUTEX_TID_MASK) != (uint32_t)t->id)
    return -EPERM;
  return futex_hand_over(t, r->address, 0, r->is_shared);
}

long call_futex(struct thread *t)
{
  const struct futex_request request = decode(t->args), *r = &request;
  if (r->address % 4 != 0)
    return -EINVAL;
  switch (r->command) {
  case FUTEX_WAIT:
    return wait_at(t, r, ANY, WAIT_RELATIVE);
  case FUTEX_WAIT_BITSET:
    return wait_at(t, r, r->operand, r->clock);
  case FUTEX_WAKE:
    shortcuts_offer(t);
    return wake(t, r, r->address, r->value, ANY);
  case FUTEX_WAKE_BITSET:
    return r->operand == 0 ? -EINVAL : wake(t, r, r->address, r->value, r->operand);
  case FUTEX_REQUEUE:
    return requeue(t, r);
  case FUTEX_CMP_REQUEUE: {
    const int error = expect(t, r, r->operand);
    return error != 0 ? error : requeue(t, r);
  }
  case FUTEX_WAKE_OP:
    return wake_and_change(t, r);
  case FUTEX_LOCK_PI:
    return lock(t, r, true, CLOCK_REALTIME);
  case LOCK_PI2:
    return lock(t, r, true, r->clock);
  case FUTEX_TRYLOCK_PI:
    return lock(t, r, false, CLOCK_REALTIME);
  case FUTEX_UNLOCK_PI:
    return unlock(t, r);
  default:
    return notes_refuse(ENOSYS, "called futex with the operation %d", r->command);
  }
}

/* Time-outs and sleeps, and the signals that interrupt them. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/monitor.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <time.h>

#define SLACK (50 * US) /* Linux wakes a sleeper this late */
#define LONGEST (NEVER / 2)

int64_t wait_ns_of(const int64_t time[2], int64_t unit)
{
  if (time[0] < 0 || time[1] < 0 || time[1] >= SECOND / unit)
    return -EINVAL;
  return time[0] < LONGEST / SECOND ? time[0] * SECOND + time[1] * unit : LONGEST;
}

/* Tells the simulator about a sleep or time-out of 10 s to an hour. The simulator can then let the
 * run outlast that timer, so that state which the timer renews, such as a lease, has time to
 * expire. */
static void note_timer(int64_t ns)
{
  enum { SHORTEST = 10, LONGEST_NOTED = 3600 }; /* seconds */
  const int64_t seconds = (ns + SECOND / 2) / SECOND;
  if (seconds < SHORTEST || seconds > LONGEST_NOTED)
    return;
  char text[16];
  (void)snprintf(text, sizeof text, "%d", (int)seconds);
  notes_add_once(TURN_NOTE_TIMER, text);
}

int wait_read_timeout(struct thread *t, long address, int64_t unit, int clock)
{
  int64_t time[2];
  if (t->is_retry || address == 0)
    return 0;
  if (tracee_peek(t, address, time, sizeof time) != 0)
    return -EFAULT;
  if (unit == US && time[0] < LONGEST) { /* select takes any number of microseconds */
    time[0] += time[1] / (SECOND / US);
    time[1] %= SECOND / US;
  }
  int64_t ns = wait_ns_of(time, unit);
  if (ns < 0 || ns == LONGEST)
    return ns < 0 ? -EINVAL : 0;
  if (clock != WAIT_RELATIVE)
    ns -= node_time(clock);
  t->deadline = node.clock->now + (ns > 0 ? ns + SLACK : 0);
  note_timer(ns);
  return 0;
}

void wait_set_timeout_ms(struct thread *t, int ms)
{
  if (t->is_retry || ms < 0)
    return;
  t->deadline = node.clock->now + (ms > 0 ? ms * MS + SLACK : 0);
  note_timer(ms * MS);
}

int wait_write_time(const struct thread *t, long address, int64_t ns, int64_t unit)
{
  const int64_t time[2] = {ns / SECOND, ns % SECOND / unit};
  return address != 0 ? tracee_poke(t, address, time, sizeof time) : 0;
}

void wait_write_rest(const struct thread *t, long address, int64_t unit)
{
  const int64_t rest = t->deadline - SLACK - node.clock->now;
  if (t->deadline != NEVER)
    (void)wait_write_time(t, address, rest > 0 ? rest : 0, unit);
}

/* Returns whether a signal is pending that has an effect. `blocked` replaces the thread's mask,
 * unless it is NULL. The thread waits for the signals in `wanted`, even if it has no handlers for
 * them. */
static bool has_signal(struct thread *t, const uint64_t *blocked, uint64_t wanted)
{
  if (!t->is_signalled)
    return false;
  const struct signal_sets s = signals_of(t);
  t->is_signalled = s.pending != 0;
  return (s.pending & (wanted | ~((blocked != nullptr ? *blocked : s.blocked) | s.ignored))) != 0;
}

static long park_or(struct thread *t, long timed_out)
{
  if (node.clock->now < t->deadline)
    return CALL_PARK;
  if (!t->is_retry)
    schedule_spin(t, FREE_POLLS);
  return timed_out;
}

long wait_or(struct thread *t, long timed_out, long interrupted)
{
  if (node.clock->now < t->deadline && has_signal(t, nullptr, 0))
    return interrupted;
  return park_or(t, timed_out);
}

/* Once a signal is pending, the kernel runs the call: it sets the mask, delivers the signal and
 * returns. */
long wait_masked(struct thread *t, long mask)
{
  uint64_t blocked;
  if (mask == 0 || !t->is_signalled || tracee_peek(t, mask, &blocked, sizeof blocked) != 0)
    return wait_or(t, 0, -EINTR);
  return has_signal(t, &blocked, 0) ? CALL_KERNEL : park_or(t, 0);
}

/* The kernel sends some signals by itself, such as SIGPIPE, so we always look. */
long wait_for_signals(struct thread *t, uint64_t wanted)
{
  t->is_signalled = true;
  return has_signal(t, nullptr, wanted) ? CALL_KERNEL : park_or(t, -EAGAIN);
}

void wait_next_request(struct thread *t)
{
  descriptors_forget(t);
  t->batch.done++;
  t->is_retry = false;
  t->moved = 0;
  t->deadline = NEVER;
}

/* Lengthens repeated tiny sleeps to as much as 6 ms, since a thread that takes them is polling. */
static void lengthen_short_sleep(struct thread *t)
{
  enum { FREE_SLEEPS = 1, MAX_SHIFT = 7 };
  if (t->is_retry || t->deadline - node.clock->now >= 2 * SLACK)
    return;
  if (monitor_is_short_sleep(t, t->deadline - SLACK - node.clock->now)) {
    t->deadline += monitor_count_sleep(t);
    shortcuts_offer(t);
    return;
  }
  if (t->short_sleeps <= FREE_SLEEPS + MAX_SHIFT)
    t->short_sleeps++;
  const int shift = 3 * (t->short_sleeps - FREE_SLEEPS);
  if (shift > 0)
    t->deadline += SLACK << (shift < MAX_SHIFT ? shift : MAX_SHIFT);
}

long call_sleep(struct thread *t)
{
  const bool has_clock = t->number == SYS_clock_nanosleep;
  const bool is_absolute = has_clock && t->args[1] & TIMER_ABSTIME;
  const long *times = has_clock ? t->args + 2 : t->args;
  const enum clock_kind kind = has_clock ? node_clock_kind((int)t->args[0]) : CLOCK_IS_ELAPSED;
  if (kind == CLOCK_IS_USED)
    return notes_refuse(EINVAL, "called clock_nanosleep with a clock of processor time");
  if (kind == CLOCK_IS_UNKNOWN || times[0] == 0)
    return kind == CLOCK_IS_UNKNOWN ? -EINVAL : -EFAULT;
  const int error =
    wait_read_timeout(t, times[0], 1, is_absolute ? (int)t->args[0] : WAIT_RELATIVE);
  if (error != 0)
    return error;
  lengthen_short_sleep(t);
  const long result = wait_or(t, 0, -EINTR);
  if (result == -EINTR && !is_absolute)
    wait_write_rest(t, times[1], 1);
  return result;
}

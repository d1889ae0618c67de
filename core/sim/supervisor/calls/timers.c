/* alarm, setitimer, POSIX timers and timerfd. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/calls/stand_in.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <limits.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>

enum { MAX_TIMERS = 1024 };
enum kind { FREE, ALARM, POSIX, FD };

struct timer {
  enum kind kind;
  int clock;
  /* For a clock of processor time, the id of the thread whose clock is read; otherwise 0. */
  int clock_thread;
  int64_t due, interval;
  struct stand_in file; /* of a timerfd */

  /* The remaining fields are for alarms and POSIX timers, which send a signal. */
  struct process *process;
  int programs;                 /* process->programs when the timer was created */
  int id;                       /* the id of a POSIX timer, or the ITIMER_ constant of an alarm */
  int signal_number, thread_id; /* either may be 0 */
  union sigval value;
  bool is_queued; /* its signal was sent, and not yet taken */
  /* `missed` counts the expirations since the signal was sent. `overrun` is that count for the last
   * signal that was taken. */
  int64_t missed, overrun;
};

static struct timer timers[MAX_TIMERS];
static int used;

static void release(struct timer *v)
{
  if (v->kind == FD)
    stand_in_close(&v->file);
  v->kind = FREE;
  while (used > 0 && timers[used - 1].kind == FREE)
    used--;
}

void timers_forget_closed(void)
{
  for (int i = 0; i < used; i++)
    if (timers[i].kind == FD && stand_in_is_closed(&timers[i].file))
      release(&timers[i]);
}

static struct timer *find(const struct process *p, enum kind kind, long key)
{
  for (struct timer *v = timers; v < timers + used; v++)
    if (v->kind == kind &&
        (kind == FD ? stand_in_is(&v->file, p, (int)key) : v->process == p && v->id == (int)key))
      return v;
  return nullptr;
}

static struct timer *add(struct process *p, enum kind kind, int clock)
{
  int i = 0;
  while (timers[i].kind != FREE)
    if (++i == MAX_TIMERS)
      node_fail(ENDING_ENGINE, "has more than %d timers of the kernel", MAX_TIMERS);
  used += i == used;
  timers[i] = (struct timer){kind, clock, .due = NEVER, .process = p, .programs = p->programs};
  return &timers[i];
}

/* --- setting ------------------------------------------------------------ */

/* Returns the current time on the clock that `due` refers to. A timer of processor time no longer
 * fires once its thread has ended. */
static int64_t now_of(const struct timer *v)
{
  if (v->clock_thread == 0)
    return node.clock->now;
  const struct thread *t = node_thread(v->clock_thread);
  return t != nullptr ? clocks_read(t, v->clock) : 0;
}

static int64_t rest_of(const struct timer *v)
{
  if (v->due == NEVER)
    return 0;
  return v->due > now_of(v) + US ? v->due - now_of(v) : US;
}

/* Stores the interval and the time that is left, each as two numbers, unless the address is 0. */
static long get(const struct thread *t, const struct timer *v, long address, int64_t unit)
{
  if (v == nullptr)
    return -EINVAL;
  if (address == 0)
    return 0;
  (void)wait_write_time(t, address, v->interval, unit);
  return wait_write_time(t, address + 16, rest_of(v), unit);
}

/* Sets a timer. a[0] is the address of the new setting, and a[1] is the address for the old
 * setting, or 0. */
static long set(const struct thread *t, struct timer *v, const long a[2], int64_t unit,
                long is_absolute)
{
  int64_t times[4];
  if (v == nullptr)
    return -EINVAL;
  if (tracee_peek(t, a[0], times, sizeof times) != 0)
    return -EFAULT;
  const int64_t interval = wait_ns_of(times, unit), value = wait_ns_of(times + 2, unit);
  if (interval < 0 || value < 0)
    return -EINVAL;
  (void)get(t, v, a[1], unit);
  const int64_t origin = v->clock_thread != 0 ? now_of(v) : node_time(v->clock);
  v->interval = value != 0 || v->kind == FD ? interval : 0;
  v->due = value == 0 ? NEVER : now_of(v) + value - (is_absolute ? origin : 0);
  v->missed = v->overrun = 0;
  if (v->kind == FD)
    stand_in_clear(&v->file);
  return 0;
}

long call_itimer(struct thread *t)
{
  static const int signals[] = {SIGALRM, SIGVTALRM, SIGPROF};
  const long *a = t->args;
  const int which = (int)a[0];
  if (which < ITIMER_REAL || which > ITIMER_PROF)
    return -EINVAL;
  struct timer *v = find(t->process, ALARM, which);
  if (v == nullptr) {
    v = add(t->process, ALARM, which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID);
    v->id = which;
    v->clock_thread = which == ITIMER_REAL ? 0 : t->process->id;
    v->signal_number = signals[which];
  }
  if (t->number == SYS_getitimer)
    return get(t, v, a[1], US);
  if (!t->is_old)
    return set(t, v, a + 1, US, 0);
  const long rounded = (rest_of(v) + SECOND / 2) / SECOND;
  const long seconds_left = rounded == 0 && v->due != NEVER ? 1 : rounded;
  v->due = (unsigned)a[1] == 0 ? NEVER : node.clock->now + (unsigned)a[1] * SECOND;
  v->interval = 0;
  return seconds_left;
}

/* The start of the kernel's struct sigevent. */
struct event {
  union sigval value;
  int signal_number, notify, thread_id;
};

static bool is_valid(const struct thread *t, const struct event *e)
{
  const struct thread *to = e->notify == SIGEV_THREAD_ID ? node_thread(e->thread_id) : t;
  if (e->notify == SIGEV_NONE)
    return true;
  return (e->notify == SIGEV_SIGNAL || e->notify == SIGEV_THREAD || e->notify == SIGEV_THREAD_ID) &&
         to != nullptr && to->process == t->process && e->signal_number > 0 &&
         e->signal_number < NSIG;
}

static long create_timer(const struct thread *t, int clock, long event_at, long id_at)
{
  struct process *p = t->process;
  struct event e = {{.sival_ptr = (void *)(long)p->timers_made}, SIGALRM, SIGEV_SIGNAL, 0};
  if (event_at != 0 && tracee_peek(t, event_at, &e, sizeof e) != 0)
    return -EFAULT;
  if (node_clock_kind(clock) == CLOCK_IS_UNKNOWN || !is_valid(t, &e))
    return -EINVAL;
  struct timer *v = add(p, POSIX, clock);
  if (node_clock_kind(v->clock) == CLOCK_IS_USED)
    v->clock_thread = clocks_is_of_thread(v->clock) ? t->id : p->id;
  v->id = p->timers_made++;
  v->value = e.value;
  v->signal_number = e.notify == SIGEV_NONE ? 0 : e.signal_number;
  v->thread_id = e.notify == SIGEV_THREAD_ID ? e.thread_id : 0;
  return tracee_poke(t, id_at, &v->id, sizeof v->id);
}

long call_timer(struct thread *t)
{
  const long *a = t->args;
  if (t->number == SYS_timer_create)
    return create_timer(t, (int)a[0], a[1], a[2]);
  struct timer *v = find(t->process, POSIX, a[0]);
  if (v == nullptr)
    return -EINVAL;
  switch (t->number) {
  case SYS_timer_settime:
    return set(t, v, a + 2, 1, a[1] & TIMER_ABSTIME);
  case SYS_timer_gettime:
    return get(t, v, a[1], 1);
  case SYS_timer_getoverrun:
    return v->overrun;
  default:
    release(v);
    return 0;
  }
}

long call_timerfd(struct thread *t)
{
  const long *a = t->args;
  struct stand_in file;
  if (t->number == SYS_timerfd_settime)
    return set(t, find(t->process, FD, a[0]), a + 2, 1, a[1] & TIMER_ABSTIME);
  if (t->number == SYS_timerfd_gettime)
    return get(t, find(t->process, FD, a[0]), a[1], 1);
  if (node_clock_kind((int)a[0]) != CLOCK_IS_ELAPSED)
    return -EINVAL;
  timers_forget_closed();
  const long fd = stand_in_open(&file, t, a[1]);
  if (fd < 0)
    return fd;
  struct timer *closed = find(t->process, FD, fd); /* only on a kernel without kcmp */
  if (closed != nullptr)
    release(closed);
  add(t->process, FD, (int)a[0])->file = file;
  return fd;
}

/* --- firing ------------------------------------------------------------- */

/* Returns whether the timer's signal is still pending. The kernel may have merged it with another
 * signal of the same number, so `is_queued` alone is not enough. */
static bool is_still_queued(const struct timer *v)
{
  for (int i = 0; i < node.thread_count && v->is_queued; i++)
    if (node.threads[i]->process == v->process &&
        signals_of(node.threads[i]).pending & SIGNAL_BIT(v->signal_number))
      return true;
  return false;
}

static void complete_signal(const struct process *p, siginfo_t *info)
{
  struct timer *v = find(p, POSIX, info->si_timerid);
  if (v == nullptr)
    return;
  v->is_queued = false;
  v->overrun = v->missed < INT_MAX ? v->missed : INT_MAX;
  info->si_overrun = (int)v->overrun;
}

static void send_signal(struct timer *v, int64_t times)
{
  siginfo_t info;
  struct thread *to = node_thread(v->thread_id);
  if (v->signal_number == 0 || (v->thread_id != 0 && to == nullptr))
    return;
  if (is_still_queued(v)) {
    v->missed += times;
    return;
  }
  memset(&info, 0, sizeof info);
  info.si_signo = v->signal_number;
  info.si_code = SI_KERNEL;
  if (v->kind == POSIX) {
    info.si_code = SI_TIMER;
    info.si_timerid = v->id;
    info.si_value = v->value;
    v->is_queued = true;
    v->missed = times - 1;
  }
  threads_signal(v->process, to, &info);
}

static void fire(struct timer *v)
{
  const int64_t times = 1 + (v->interval > 0 ? (now_of(v) - v->due) / v->interval : 0);
  v->due = v->interval > 0 ? v->due + times * v->interval : NEVER;
  if (v->kind != FD)
    send_signal(v, times);
  else if (stand_in_is_closed(&v->file))
    release(v);
  else
    stand_in_add(&v->file, times);
}

/* Returns whether a timer has ended with its process or program. An alarm survives exec, but a
 * POSIX timer does not. A timerfd can even outlive its process. */
static bool is_over(const struct timer *v)
{
  return (v->kind == ALARM && v->process->has_ended) ||
         (v->kind == POSIX && (v->process->has_ended || v->process->programs != v->programs));
}

int64_t timers_fire(void)
{
  int64_t next = NEVER;
  for (struct timer *v = timers; v < timers + used; v++) {
    if (is_over(v))
      release(v);
    if (v->kind != FREE && v->due <= now_of(v))
      fire(v);
    if (v->kind != FREE && v->clock_thread == 0 && v->due < next)
      next = v->due;
  }
  return next;
}

void timers_reset(void)
{
  signals_on_timer(complete_signal);
  while (used > 0)
    release(&timers[used - 1]);
}

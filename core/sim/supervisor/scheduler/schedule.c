#include "sim/supervisor/scheduler/schedule.h"

#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/monitor.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/processor.h"

#include <sys/ioctl.h>
#include <unistd.h>

#define LONG_STALL (250 * MS) /* a stall waits this long for the next message */

enum {
  SWITCHES = 16,      /* at each chance to switch threads, the odds of a new draw are 1 in this */
  RUNTIME_STALLS = 8, /* a runtime's own calls stall this much less often than writes */
  BUSY_CALLS = 25000  /* the cost of a call doubles after this many calls without a rest */
};

static int64_t measured_since, measured_use;
static bool may_switch;
static long busy_calls;  /* since the node last rested */
static long quiet_calls; /* in a row */

void schedule_reset(uint64_t seed)
{
  rng_init(&node.choices, seed, "schedule");
  rng_init(&node.entropy, seed, "entropy");
  node.stalls = 0;
  may_switch = false;
  busy_calls = quiet_calls = 0;
  measured_since = measured_use = 0;
}

static int one_in(uint64_t n)
{
  return n > 0 && rng_below(&node.choices, n) == 0;
}

/* --- delays ------------------------------------------------------------- */

/* A time from 16 us to 16 us << scales. Each scale is as likely as any other. */
static int64_t draw_delay(uint64_t scales)
{
  const int64_t min = 16 * US << rng_below(&node.choices, scales);
  return min + (int64_t)rng_below(&node.choices, (uint64_t)min);
}

/* Takes the processor from a thread, as a busy machine would. Half of the stalls last until just
 * after the next message, so that two handlers overlap even under a light load. */
static void stall(struct thread *t)
{
  notes_add(TURN_NOTE_STALL, "");
  t->is_awaiting_input = one_in(2);
  t->stalled_until = node.clock->now + (t->is_awaiting_input ? LONG_STALL : draw_delay(11));
}

void schedule_take_input(struct slice line)
{
  memcpy(node_extend(&node.input, line.length), line.data, line.length);
  schedule_end_stalls();
}

size_t schedule_unread_bytes(void)
{
  int in_pipe = 0;
  if (!node.is_server && node.input_fd > 0)
    (void)ioctl(node.input_fd, FIONREAD, &in_pipe);
  return node.input.length + (size_t)in_pipe;
}

void schedule_end_stalls(void)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->is_awaiting_input)
      t->stalled_until = node.clock->now + draw_delay(8);
    t->is_awaiting_input = false;
  }
}

void schedule_spin(struct thread *t, int free_spins)
{
  if (t->spins < free_spins + 20)
    t->spins++;
  const int over = t->spins - free_spins;
  if (over <= 0)
    return;
  const int64_t pause = US << (over < 20 ? over / 2 : 10);
  t->stalled_until = node.clock->now + pause;
  schedule_note_use(t, pause);
}

/* Adds up the processor time, and reports each second in which a server was busy for more than
 * three quarters of the time. */
static void measure_use(int64_t ns)
{
  const int64_t elapsed = node.clock->now - measured_since;
  measured_use += ns;
  if (elapsed < SECOND)
    return;
  if (node.is_server && measured_use > elapsed / 4 * 3)
    notes_add(TURN_NOTE_BUSY, "");
  measured_since = node.clock->now;
  measured_use = 0;
}

void schedule_note_use(struct thread *t, int64_t ns)
{
  t->used += ns;
  t->process->used += ns;
  measure_use(ns);
}

/* Returns the virtual time that a call takes. It grows to about a millisecond while the node never
 * rests. Otherwise a run with such a node would take minutes. */
static int64_t cost_of_call(void)
{
  const long doublings = busy_calls / BUSY_CALLS;
  return US << (doublings < 10 ? doublings : 10);
}

void schedule_charge(struct thread *t, enum call_kind kind)
{
  if (kind == CALL_QUIET && ++quiet_calls < BUSY_CALLS)
    return;
  if (kind != CALL_QUIET)
    quiet_calls = 0;
  busy_calls++;
  node.clock->now += cost_of_call();
  may_switch = true;
  if (one_in(kind == CALL_EFFECT ? node.stalls : node.stalls * RUNTIME_STALLS))
    stall(t);
}

void schedule_charge_shortcuts(long calls)
{
  node.clock->now += calls * cost_of_call();
  busy_calls += calls;
  may_switch |= calls == SHORTCUTS_BUDGET;
}

void schedule_note_answer(enum call_kind kind)
{
  may_switch = kind != CALL_QUIET;
}

void schedule_note_rest(void)
{
  busy_calls = quiet_calls = 0;
}

/* --- choosing ----------------------------------------------------------- */

/* Gives the program its input, and wakes the threads whose descriptors are ready. */
static void poll_descriptors(void)
{
  if (node.input.length > 0) {
    const ssize_t n = write(node.input_fd, node.input.data, node.input.length);
    bytes_consume(&node.input, n > 0 ? (size_t)n : 0);
  }
  descriptors_wake();
  signals_look_for_io();
  node.must_poll = false;
}

static int64_t ready_at(const struct thread *t)
{
  if (t->holder != nullptr || t->process->is_stopped)
    return NEVER;
  return t->is_parked && t->deadline > t->stalled_until ? t->deadline : t->stalled_until;
}

static bool is_ready(const struct thread *t)
{
  return ready_at(t) <= node.clock->now;
}

bool schedule_is_busy(void)
{
  for (int i = 0; i < node.thread_count; i++) {
    const struct thread *t = node.threads[i];
    if (ready_at(t) != NEVER && !t->is_monitor && (!t->is_parked || t->deadline <= node.clock->now))
      return true;
  }
  return false;
}

/* Picks a ready thread at random, or returns NULL. Go's monitor is picked only if no other thread
 * is ready, unless `is_switch` says that the current thread is being preempted. */
static struct thread *draw_ready(bool is_switch)
{
  struct thread *chosen = nullptr, *monitor = nullptr;
  uint64_t count = 0;
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (is_ready(t) && t->is_monitor && !is_switch)
      monitor = t;
    else if (is_ready(t) && (++count == 1 || one_in(count)))
      chosen = t;
  }
  return chosen != nullptr ? chosen : monitor;
}

struct thread *schedule_choose(void)
{
  const bool has_chance = may_switch, can_go_on = node.current != nullptr && is_ready(node.current);
  may_switch = false;
  if (can_go_on && !(has_chance && one_in(SWITCHES)))
    return node.current;
  struct thread *t = node.must_poll ? nullptr : draw_ready(can_go_on);
  if (t != nullptr)
    return t;
  poll_descriptors(); /* even without must_poll, since closing a pipe causes no stop */
  return draw_ready(can_go_on);
}

bool schedule_is_alone(const struct thread *t)
{
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i] != t && is_ready(node.threads[i]))
      return false;
  return !node.must_poll;
}

int64_t schedule_first_ready_at(int64_t latest)
{
  for (int i = 0; i < node.thread_count; i++) {
    const struct thread *t = node.threads[i];
    if (ready_at(t) < latest - monitor_patience(t))
      latest = ready_at(t) + monitor_patience(t);
  }
  return latest;
}

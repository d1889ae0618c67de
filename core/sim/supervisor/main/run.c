#include "sim/supervisor/main/run.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/reopen.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/main/call_table.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/scheduler/threads.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/processor.h"

#include <sys/syscall.h>

#define QUANTUM (1 * MS) /* a busy node ends its turn after this */
#define AHEAD (250 * US) /* timers that are due this soon run in the same turn */

/* Tries the call of a thread. Returns whether the thread must go on at once. */
static int try_call(struct thread *t)
{
  descriptors_forget(t);
  reopen_stale_files(t);
  node.tries++;
  const long result = call_try(t);
  if (node.current == nullptr) /* it has killed its own process */
    return 0;
  t->is_retry = true;
  t->is_parked = result == CALL_PARK;
  if (t->is_parked) {
    t->spins = 0;
    return 0;
  }
  descriptors_forget(t);
  t->is_in_call = false;
  reopen_stale_files(t);
  if (result == CALL_KERNEL) {
    inject_rewind(t);
    return 1;
  }
  const bool is_interrupted = result == CALL_RESTART || result == CALL_RESTART_ALWAYS;
  /* The kernel restarts only a call that it has begun. On arm64 it keeps its own copy of the first
   * argument for that, so the last call that it has seen must have the thread's arguments. */
  if (is_interrupted)
    (void)inject_call(t, SYS_getpid, t->args);
  processor_answer(t, result);
  schedule_note_answer(call_kind(t->number));
  return is_interrupted; /* it must run before another thread can take the signal */
}

static void step(struct thread *t)
{
  t->is_awaiting_input = false;
  if (t->is_in_call && !try_call(t))
    return;
  const int64_t start = node.clock->now;
  shortcuts_open(t);
  const bool is_at_call = threads_resume(t);
  watches_collect_closes();
  schedule_charge_shortcuts(shortcuts_collect());
  if (!is_at_call)
    return;
  t->is_in_call = true;
  t->is_retry = t->has_run = false;
  t->moved = t->seen_signals = 0;
  t->batch = (struct batch){.began_at = node.clock->now};
  t->deadline = NEVER;
  if (t->number >= 0 && t->number < NODE_CALLS)
    node.calls[t->number]++;
  schedule_charge(t, call_kind(t->number));
  schedule_note_use(t, node.clock->now - start);
}

int64_t run_threads(int64_t now, struct slice input)
{
  if (node.clock->now < now)
    node.clock->now = now;
  if (input.length > 0)
    schedule_take_input(input);
  node.must_poll = true;
  node.must_end_turn = false;
  while (!threads_are_done()) {
    const int64_t next_timer = timers_fire();
    struct thread *t = node.current = schedule_choose();
    if (t != nullptr) {
      if (node.clock->now > now + QUANTUM || node.must_end_turn) {
        net_pump();
        return node.clock->now;
      }
      step(t);
      continue;
    }
    net_pump();
    if (node.must_poll)
      continue;
    const int64_t next_socket = net_due();
    const int64_t next =
      schedule_first_ready_at(next_timer < next_socket ? next_timer : next_socket);
    if (next > node.clock->now + AHEAD)
      schedule_note_rest();
    if (next > now + AHEAD)
      return next;
    if (next > node.clock->now)
      node.clock->now = next;
  }
  return NEVER;
}

#include "sim/supervisor/scheduler/spinning.h"

#include "base/hash.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/tracee.h"
#include "sim/supervisor/tracee/watchdog.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#define FIRST_STALL (100 * US) /* each further one is as long as all before it */
#define MAX_STALL (50 * MS)

enum { MAX_LAP_STEPS = 5000, MAX_LAPS = 4 };

/* --- memory ------------------------------------------------------------- */

struct hashing {
  const struct thread *thread;
  int pagemap; /* shows which pages were never touched; -1 if it cannot be opened */
  uint64_t hash;
};

static int hash_mapping(const struct mapping *m, void *ctx)
{
  const uint64_t present_or_swapped = UINT64_C(3) << 62;
  struct hashing *h = ctx;
  uint64_t entries[512];
  const long size = tracee_page_bytes();
  char *page = node_need(malloc((size_t)size));
  for (long at = m->start, i = 0; m->is_writable && at < m->end; at += size, i++) {
    const size_t place = (size_t)i % COUNT(entries);
    if (place == 0 && pread(h->pagemap, entries, sizeof entries, at / size * 8) <= 0)
      memset(entries, 0xff, sizeof entries);
    if (entries[place] & present_or_swapped && tracee_peek(h->thread, at, page, (size_t)size) == 0)
      h->hash = hash_bytes(page, (size_t)size, h->hash);
  }
  free(page);
  return 0;
}

/* Returns a hash of the thread's vector registers and of all its writable memory. */
static uint64_t hash_everything(const struct thread *t)
{
  char path[40];
  (void)snprintf(path, sizeof path, "/proc/%d/pagemap", (int)t->process->pid);
  struct hashing h = {t, open(path, O_RDONLY | O_CLOEXEC), processor_hash_vectors(t)};
  (void)tracee_visit_mappings(t->process, hash_mapping, &h);
  if (h.pagemap >= 0)
    (void)close(h.pagemap);
  return h.hash;
}

/* --- stepping ----------------------------------------------------------- */

/* Runs a single instruction. Returns 0 if the thread has stopped at a call or a signal instead. */
static int step(struct thread *t, long signal_number, int *status)
{
  if (signal_number == 0 && processor_emulate_step(t))
    return 1;
  (void)ptrace(PTRACE_SINGLESTEP, t->tid, nullptr, signal_number);
  (void)watchdog_wait(t, t->tid, status);
  if (!WIFSTOPPED(*status))
    node_fail(ENDING_ENGINE, "was killed from outside, perhaps for lack of memory");
  return *status >> 8 == SIGTRAP;
}

/* Steps the thread until the hash of its registers is `goal`, and then returns SPINNING_STALLED.
 * Gives up after MAX_LAP_STEPS. `least` receives the smallest hash on the way. */
static enum spinning step_to(struct thread *t, uint64_t goal, uint64_t *least, int *status)
{
  *least = goal;
  for (int steps = 0; steps < MAX_LAP_STEPS; steps++) {
    if (!step(t, 0, status))
      return SPINNING_STOPPED;
    const uint64_t hash = processor_hash_registers(t);
    if (hash == goal)
      return SPINNING_STALLED;
    *least = hash < *least ? hash : *least;
  }
  return SPINNING_NOT;
}

static enum spinning stall(struct thread *t, uint64_t state, int64_t before)
{
  const int64_t pause = before == 0 ? FIRST_STALL : before < MAX_STALL ? before : MAX_STALL;
  if (before >= WATCHDOG_BUSY_S * SECOND)
    watchdog_fail_busy(t);
  t->spin.state = state;
  t->spin.stalled = before + pause;
  t->stalled_until = node.clock->now + pause;
  return SPINNING_STALLED;
}

enum spinning spinning_look(struct thread *t, int *status)
{
  uint64_t least, unused, memory = 0;
  if (!step(t, 0, status))
    return SPINNING_STOPPED;
  const uint64_t first = processor_hash_registers(t);
  for (int lap = 0; lap < MAX_LAPS; lap++) {
    enum spinning result = step_to(t, first, &least, status);
    if (result != SPINNING_STALLED)
      return result;
    const uint64_t before = memory;
    memory = hash_everything(t);
    if (memory != before)
      continue;
    result = step_to(t, least, &unused, status);
    return result == SPINNING_STALLED ? stall(t, least, 0) : result;
  }
  return SPINNING_NOT;
}

static enum spinning look_again(struct thread *t, int *status)
{
  const struct spin spin = t->spin;
  uint64_t unused;
  t->spin.stalled = 0;
  const enum spinning result = step_to(t, spin.state, &unused, status);
  return result == SPINNING_STALLED ? stall(t, spin.state, spin.stalled) : result;
}

/* --- spins that count --------------------------------------------------- */

enum { MAX_PLANNED = 16 };

static struct {
  uint64_t resumes;              /* since the start of the run or rerun */
  uint64_t planned[MAX_PLANNED]; /* the resumes at which stepping begins, in order */
  int count, next;
  uint64_t given_up; /* the last resume at which stepping has ended without a call */
} stepping;

void spinning_reset(void)
{
  memset(&stepping, 0, sizeof stepping);
}

int spinning_plan_steps(void)
{
  if (stepping.count == MAX_PLANNED || stepping.given_up == stepping.resumes)
    return 0;
  stepping.planned[stepping.count++] = stepping.resumes;
  stepping.resumes = stepping.given_up = 0;
  stepping.next = 0;
  return 1;
}

/* Single-steps the thread MAX_LAP_STEPS times and then stalls it, unless a call or a signal stops
 * it first. The thread runs freely instead if the signal to deliver is fatal, or once its stalls
 * total WATCHDOG_BUSY_S, since its spin may have given way to a long computation. */
static enum spinning take_steps(struct thread *t, long *signal_number, int *status)
{
  if (t->spin.stalled >= WATCHDOG_BUSY_S * SECOND ||
      (*signal_number != 0 && signals_is_fatal(t, (int)*signal_number))) {
    t->spin = (struct spin){};
    return SPINNING_NOT;
  }
  for (int steps = 0; steps < MAX_LAP_STEPS; steps++) {
    const bool has_stepped = step(t, *signal_number, status);
    *signal_number = 0;
    if (has_stepped)
      continue;
    if (*status >> 16 != 0) /* a call, not a signal */
      t->spin = (struct spin){};
    return SPINNING_STOPPED;
  }
  return stall(t, 0, t->spin.stalled);
}

enum spinning spinning_resume(struct thread *t, long *signal_number, int *status)
{
  stepping.resumes++;
  if (stepping.next < stepping.count && stepping.planned[stepping.next] == stepping.resumes) {
    stepping.next++;
    t->spin = (struct spin){.is_stepped = true};
  }
  if (t->spin.stalled >= WATCHDOG_BUSY_S * SECOND)
    stepping.given_up = stepping.resumes;
  if (t->spin.is_stepped)
    return take_steps(t, signal_number, status);
  return t->spin.stalled > 0 ? look_again(t, status) : SPINNING_NOT;
}

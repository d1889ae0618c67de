#include "sim/supervisor/scheduler/shortcuts.h"

#include "sim/supervisor/scheduler/futex_queue.h"
#include "sim/supervisor/scheduler/monitor.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/processor.h"
#include "sim/supervisor/tracee/shared_pages.h"

#include <fcntl.h>
#include <sys/syscall.h>

static struct shortcuts *shared(void)
{
  return (struct shortcuts *)(void *)(shared_pages_address() + PROCESSOR_SHORTCUTS_AT);
}

static int waiter_ids[SHORTCUTS_WAITERS]; /* of the threads in shared()->waiters */
static int short_sleeps;                  /* the initial value of shared()->short_sleeps */

/* Lists the futexes at which the threads of a process wait. Returns 0 if they are too many. */
static int list_waiters(struct shortcuts *s, const struct process *p)
{
  const struct thread *waiters[SHORTCUTS_WAITERS];
  int count = 0;
  for (int i = 0; i < node.thread_count; i++) {
    const struct thread *t = node.threads[i];
    if (t->process != p || t->futex.address == 0)
      continue;
    if (count == SHORTCUTS_WAITERS - 1)
      return 0;
    int at = count++;
    for (; at > 0 && waiters[at - 1]->futex.ticket > t->futex.ticket; at--)
      waiters[at] = waiters[at - 1];
    waiters[at] = t;
  }
  for (int i = 0; i < count; i++) {
    s->waiters[i] = waiters[i]->futex.address;
    waiter_ids[i] = waiters[i]->id;
  }
  s->waiters[count] = 0;
  return 1;
}

/* A stall needs a stop, so there are no shortcuts for wake-ups and writes while threads stall. */
void shortcuts_open(const struct thread *t)
{
  struct shortcuts *s = shared();
  s->budget = SHORTCUTS_BUDGET;
  s->pid = t->process->id;
  s->tid = t->id;
  s->allowed = node.stalls > 0 ? 0 : list_waiters(s, t->process) | t->process->plain_streams;
  if (node.is_server) { /* call_epoll must keep signalfds and timerfds up to date */
    s->allowed |=
      node.calls[SYS_signalfd4] + node.calls[SYS_timerfd_create] == 0 ? SHORTCUTS_POLLS : 0;
    memcpy(s->quick_reads, t->process->quick_reads, sizeof s->quick_reads);
  }
  s->short_sleeps = short_sleeps =
    monitor_sleeps_left(t) > 0 && schedule_is_alone(t) ? monitor_sleeps_left(t) : 0;
}

/* A stray pointer of the program may have changed the counts, so they are checked. */
long shortcuts_collect(void)
{
  struct shortcuts *s = shared();
  for (int i = 0; i < SHORTCUTS_WAITERS && s->woken >> i != 0; i++) {
    struct thread *t = s->woken >> i & 1 ? node_thread(waiter_ids[i]) : nullptr;
    if (t != nullptr)
      futex_release(t);
  }
  for (int i = 0; i < 2; i++) {
    const size_t count = s->output_bytes[i];
    if (count > 0 && count <= SHORTCUTS_OUTPUT_BYTES)
      memcpy(node_extend(&node.output[i], count), s->output[i], count);
  }
  if (node.current != nullptr && s->short_sleeps >= 0 && s->short_sleeps < short_sleeps)
    node.current->short_sleeps += short_sleeps - (int)s->short_sleeps;
  short_sleeps = 0;
  s->woken = s->output_bytes[0] = s->output_bytes[1] = 0;
  return s->budget >= 0 && s->budget <= SHORTCUTS_BUDGET ? SHORTCUTS_BUDGET - s->budget : 0;
}

void shortcuts_offer(const struct thread *t)
{
  struct process *p = t->process;
  const uint64_t place = (uint64_t)processor_next_instruction(t);
  if (map_get(&p->offered, place) == nullptr && map_set(&p->offered, place, p) == 0)
    processor_patch(t, shared_pages_address());
}

void shortcuts_allow_reads(const struct thread *t, const struct descriptor *d)
{
  const unsigned long fd = (unsigned long)d->fd;
  if (!node.is_server || fd >= NODE_QUICK_FDS || t->process->quick_reads[fd / 64] >> fd % 64 & 1 ||
      !(fcntl(d->copy, F_GETFL) & O_NONBLOCK))
    return;
  t->process->quick_reads[fd / 64] |= UINT64_C(1) << fd % 64;
  shortcuts_offer(t);
}

void shortcuts_forget_fd(struct process *p, int fd)
{
  if (fd < 0)
    memset(p->quick_reads, 0, sizeof p->quick_reads);
  else if (fd < NODE_QUICK_FDS)
    p->quick_reads[fd / 64] &= ~(UINT64_C(1) << fd % 64);
}

void shortcuts_forget_reads(void)
{
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    shortcuts_forget_fd(p, -1);
}

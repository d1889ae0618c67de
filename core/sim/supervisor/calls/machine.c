/* Calls that ask for random bits or about the machine, or that address its scheduler. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <time.h>
#include <unistd.h>

/* Stores 0 in an optional result. */
static int clear(const struct thread *t, long address)
{
  static const int zero;
  return address != 0 ? tracee_poke(t, address, &zero, sizeof zero) : 0;
}

static long report_memory(const struct thread *t, long at)
{
  static struct sysinfo machine = {
    .totalram = NODE_MEMORY_BYTES, .freeram = NODE_MEMORY_BYTES / 4 * 3, .mem_unit = 1};
  machine.uptime = node_time(CLOCK_MONOTONIC) / SECOND;
  machine.procs = (unsigned short)node.thread_count;
  return tracee_poke(t, at, &machine, sizeof machine);
}

long call_machine(struct thread *t)
{
  const long *a = t->args;
  switch (t->number) {
  case SYS_getrandom:
    return tracee_randomize(t, a[0], (size_t)a[1]);
  case SYS_sched_yield:
    schedule_spin(t, 0);
    return 0;
  case SYS_sched_getparam:
    return clear(t, a[1]);
  case SYS_getcpu:
    return clear(t, a[0]) != 0 ? -EFAULT : clear(t, a[1]);
  default:
    return report_memory(t, a[0]);
  }
}

/* Returns the process of the thread `id`, or NULL; 0 means the caller. Affinities and priorities
 * are stored for the whole process, and do not affect scheduling. */
static struct process *process_of(const struct thread *t, long id)
{
  const struct thread *of = (int)id == 0 ? t : node_thread((int)id);
  return of != nullptr ? of->process : nullptr;
}

long call_affinity(struct thread *t)
{
  struct process *p = process_of(t, t->args[0]);
  const size_t size = (unsigned)t->args[1];
  uint64_t set = 0;
  if (p == nullptr)
    return -ESRCH;
  if (t->number == SYS_sched_getaffinity) {
    if (size < sizeof set)
      return -EINVAL;
    return tracee_poke(t, t->args[2], &p->processors, sizeof set) != 0 ? -EFAULT : (long)sizeof set;
  }
  if (tracee_peek(t, t->args[2], &set, size < sizeof set ? size : sizeof set) != 0)
    return -EFAULT;
  set &= (UINT64_C(1) << NODE_PROCESSORS) - 1;
  if (set == 0)
    return -EINVAL;
  p->processors = set;
  return 0;
}

long call_priority(struct thread *t)
{
  enum { NICEST = 19, LEAST_NICE = -20 };
  const int which = (int)t->args[0], wanted = (int)t->args[2];
  struct process *p = which == PRIO_PROCESS ? process_of(t, t->args[1]) : t->process;
  if (which < PRIO_PROCESS || which > PRIO_USER)
    return -EINVAL;
  if (p == nullptr)
    return -ESRCH;
  if (t->number == SYS_getpriority)
    return NICEST + 1 - p->nice;
  if (wanted < p->nice && geteuid() != 0)
    return -EACCES;
  p->nice = wanted > NICEST ? NICEST : wanted < LEAST_NICE ? LEAST_NICE : wanted;
  return 0;
}

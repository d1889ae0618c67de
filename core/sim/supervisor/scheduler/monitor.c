#include "sim/supervisor/scheduler/monitor.h"

#include "sim/supervisor/tracee/processor.h"

#include <limits.h>
#include <sys/syscall.h>

#define LONG_SLEEP (10 * MS)
#define PATIENCE (2 * MS)

enum { SHORT_SLEEPS = 2 };

bool monitor_is_short_sleep(const struct thread *t, int64_t ns)
{
  return t->number == SYS_nanosleep && ns == PROCESSOR_SLEEP_NS && t->id != t->process->id;
}

int64_t monitor_count_sleep(struct thread *t)
{
  t->is_monitor = true;
  t->short_sleeps = t->short_sleeps < SHORT_SLEEPS ? t->short_sleeps + 1 : 0;
  return t->short_sleeps == 0 ? LONG_SLEEP : 0;
}

int monitor_sleeps_left(const struct thread *t)
{
  return t->is_monitor && t->short_sleeps < SHORT_SLEEPS ? SHORT_SLEEPS - t->short_sleeps : 0;
}

int64_t monitor_patience(const struct thread *t)
{
  return t->is_monitor && t->is_parked && t->short_sleeps == 0 ? PATIENCE : 0;
}

int monitor_epoll_ms(const struct thread *t, int ms)
{
  for (int i = 0; i < node.thread_count && ms > 1 && ms < INT_MAX; i++)
    if (node.threads[i]->is_monitor && node.threads[i]->process == t->process)
      return ms + 1;
  return ms;
}

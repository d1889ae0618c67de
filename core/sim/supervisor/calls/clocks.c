/* Calls that ask for the time. Most readings need no call: see tracee/processor.h.
 *
 * The processor time of a thread is the virtual time that its calls and its spinning have taken. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/times.h>
#include <time.h>

#define TICK (10 * MS) /* the unit of the system call `times` */

enum { FREE_READS = 200 };

/* A negative clock id holds an inverted pid or tid above its lowest ID_SHIFT bits. The bit
 * OF_THREAD marks a tid. */
enum { ID_SHIFT = 3, OF_THREAD = 4 };

bool clocks_is_of_thread(int clock)
{
  return clock < 0 ? clock & OF_THREAD : clock == CLOCK_THREAD_CPUTIME_ID;
}

int64_t clocks_read(const struct thread *t, int clock)
{
  const enum clock_kind kind = node_clock_kind(clock);
  if (kind != CLOCK_IS_USED)
    return kind == CLOCK_IS_ELAPSED ? node_time(clock) : -EINVAL;
  const int id = clock < 0 ? ~clock >> ID_SHIFT : 0;
  const struct thread *of = id == 0 ? t : node_thread(id);
  if (of == nullptr)
    return -EINVAL;
  return clocks_is_of_thread(clock) ? of->used : of->process->used;
}

static long report_wall_time(const struct thread *t, long time_at, long zone_at)
{
  static const int zone[2];
  const int64_t now = node_time(CLOCK_REALTIME), seconds = now / SECOND;
  if (t->is_old)
    return time_at != 0 && tracee_poke(t, time_at, &seconds, sizeof seconds) != 0 ? -EFAULT
                                                                                  : seconds;
  if (zone_at != 0 && tracee_poke(t, zone_at, zone, sizeof zone) != 0)
    return -EFAULT;
  return wait_write_time(t, time_at, now, US);
}

long call_clock(struct thread *t)
{
  schedule_spin(t, FREE_READS);
  if (t->number == SYS_gettimeofday)
    return report_wall_time(t, t->args[0], t->args[1]);
  const int64_t ns = clocks_read(t, (int)t->args[0]);
  return ns < 0 ? ns : wait_write_time(t, t->args[1], t->number == SYS_clock_getres ? 1 : ns, 1);
}

int clocks_write_usage(const struct thread *t, long address, int64_t used)
{
  struct rusage usage;
  memset(&usage, 0, sizeof usage);
  usage.ru_utime = (struct timeval){used / SECOND, used % SECOND / US};
  usage.ru_maxrss = NODE_RESIDENT_BYTES >> 10;
  return address != 0 ? tracee_poke(t, address, &usage, sizeof usage) : 0;
}

long call_usage(struct thread *t)
{
  const struct process *p = t->process;
  schedule_spin(t, FREE_READS);
  if (t->number == SYS_times) {
    const struct tms used = {.tms_utime = p->used / TICK, .tms_cutime = p->used_by_children / TICK};
    if (t->args[0] != 0 && tracee_poke(t, t->args[0], &used, sizeof used) != 0)
      return -EFAULT;
    return node_time(CLOCK_MONOTONIC) / TICK;
  }
  switch ((int)t->args[0]) {
  case RUSAGE_SELF:
    return clocks_write_usage(t, t->args[1], p->used);
  case RUSAGE_THREAD:
    return clocks_write_usage(t, t->args[1], t->used);
  case RUSAGE_CHILDREN:
    return clocks_write_usage(t, t->args[1], p->used_by_children);
  default:
    return -EINVAL;
  }
}

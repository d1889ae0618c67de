/* Emulates signalfd. A real signalfd is readable when the polling process has a signal pending. The
 * supervisor does the polling, so it would see its own signals. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/calls/stand_in.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <time.h>

enum { MAX_SIGNAL_FDS = 256 };

static struct signal_fd {
  struct stand_in file;
  uint64_t mask;
} all[MAX_SIGNAL_FDS];
static int used;

static void release(int i)
{
  stand_in_close(&all[i].file);
  all[i] = all[--used];
}

void signal_fds_reset(void)
{
  while (used > 0)
    release(0);
}

static void forget_closed(void)
{
  for (int i = used; i-- > 0;)
    if (stand_in_is_closed(&all[i].file))
      release(i);
}

static struct signal_fd *find(const struct thread *t, int fd)
{
  for (int i = 0; i < used; i++)
    if (stand_in_is(&all[i].file, t->process, fd))
      return &all[i];
  return nullptr;
}

void signal_fds_refresh(const struct thread *t)
{
  if (used == 0)
    return;
  const uint64_t pending = signals_of(t).pending;
  forget_closed();
  for (int i = 0; i < used; i++)
    if (!(pending & all[i].mask))
      stand_in_clear(&all[i].file);
    else if (!stand_in_is_ready(&all[i].file))
      stand_in_add(&all[i].file, 1);
}

bool signal_fds_has(const struct thread *t, int fd, uint64_t *mask)
{
  const struct signal_fd *s = find(t, fd);
  if (s != nullptr)
    *mask = s->mask;
  return s != nullptr;
}

static struct signalfd_siginfo record_of(const siginfo_t *info)
{
  struct signalfd_siginfo r = {.ssi_signo = (uint32_t)info->si_signo, .ssi_code = info->si_code};
  if (info->si_code == SI_TIMER) {
    r.ssi_tid = (uint32_t)info->si_timerid;
    r.ssi_overrun = (uint32_t)info->si_overrun;
  } else {
    r.ssi_pid = (uint32_t)info->si_pid;
    r.ssi_uid = info->si_uid;
  }
  if (info->si_signo == SIGCHLD && info->si_code > 0) {
    r.ssi_status = info->si_status;
  } else {
    r.ssi_int = info->si_value.sival_int;
    r.ssi_ptr = (uintptr_t)info->si_value.sival_ptr;
  }
  return r;
}

/* Takes a pending signal from the thread. Returns whether there was one. */
static int take(struct thread *t, uint64_t mask, siginfo_t *info)
{
  static const struct timespec no_time;
  const long mask_at = shared_pages_lend_at(0, &mask, sizeof mask);
  const long time_at = shared_pages_lend_at(sizeof mask, &no_time, sizeof no_time);
  const long info_at = time_at + (long)sizeof no_time;
  if (inject_call(t, SYS_rt_sigtimedwait, (long[6]){mask_at, info_at, time_at, sizeof mask}) <= 0 ||
      tracee_peek(t, info_at, info, sizeof *info) != 0)
    return 0;
  signals_translate(t->process, info);
  return 1;
}

long signal_fds_read(struct thread *t, uint64_t mask, long address, size_t room)
{
  struct signalfd_siginfo r;
  siginfo_t info;
  size_t done = 0;
  if (room < sizeof r)
    return -EINVAL;
  for (; done + sizeof r <= room && take(t, mask, &info); done += sizeof r) {
    r = record_of(&info);
    if (tracee_poke(t, address + (long)done, &r, sizeof r) != 0)
      return -EFAULT;
  }
  signal_fds_refresh(t);
  return done > 0 ? (long)done : -EAGAIN;
}

long call_signalfd(struct thread *t)
{
  uint64_t mask;
  long fd = (int)t->args[0];
  if (t->args[2] != sizeof mask)
    return -EINVAL;
  if (tracee_peek(t, t->args[1], &mask, sizeof mask) != 0)
    return -EFAULT;
  forget_closed();
  if (fd == -1) {
    if (used == MAX_SIGNAL_FDS)
      node_fail(ENDING_ENGINE, "has more than %d signalfds", MAX_SIGNAL_FDS);
    fd = stand_in_open(&all[used].file, t, t->args[3]);
    if (fd < 0)
      return fd;
    used++;
  }
  struct signal_fd *s = find(t, (int)fd);
  if (s == nullptr)
    return -EINVAL;
  s->mask = mask;
  return fd;
}

/* flock and the locks of fcntl. The kernel keeps them. A thread that has to wait for one tries again
 * whenever another thread has run. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/place.h"
#include "sim/supervisor/files/reopen.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/syscall.h>

/* Makes a file the node's own before it is locked, since a lock on a real file would affect other
 * nodes and other runs. */
static void make_own(struct thread *t, int fd, int would_wait)
{
  struct place p;
  if (t->is_retry || place_of_fd(t, fd, &p) != 0 || place_is_special(&p) ||
      place_own(t, &p, false) != 0)
    return;
  if (would_wait)
    usage_note(TURN_NOTE_LOCKED, p.path);
  reopen_stale_files(t);
}

static long wait_for_lock(struct thread *t)
{
  descriptors_await_change(t);
  return wait_or(t, 0, CALL_RESTART);
}

long call_flock(struct thread *t)
{
  const int fd = (int)t->args[0], how = (int)t->args[1];
  if (!(how & LOCK_UN))
    make_own(t, fd, !(how & LOCK_NB));
  const int copy = descriptors_watch(t, fd, 0);
  node.must_poll = true;
  if (flock(copy, how | LOCK_NB) == 0) /* the lock belongs to the open file, which we share */
    return 0;
  if (errno != EWOULDBLOCK)
    return -errno;
  if (!(how & LOCK_NB))
    return wait_for_lock(t);
  schedule_spin(t, FREE_POLLS);
  return -EWOULDBLOCK;
}

long locks_report_holder(struct thread *t, int fd, int command, long lock_at)
{
  const long at = lock_at + (long)offsetof(struct flock, l_pid);
  const long result = inject_call(t, SYS_fcntl, (long[6]){fd, command, lock_at});
  pid_t pid;
  if (result == 0 && tracee_peek(t, at, &pid, sizeof pid) == 0 && node_id_of(pid) != 0)
    (void)tracee_poke(t, at, &(pid_t){node_id_of(pid)}, sizeof pid);
  return result;
}

long locks_wait(struct thread *t, int fd, int command, long lock_at)
{
  make_own(t, fd, 1);
  const long result =
    inject_call(t, SYS_fcntl, (long[6]){fd, command == F_SETLKW ? F_SETLK : F_OFD_SETLK, lock_at});
  node.must_poll = true;
  return result == -EAGAIN ? wait_for_lock(t) : result;
}

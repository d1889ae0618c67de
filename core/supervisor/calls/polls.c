/* epoll, poll and select. */
#include "supervisor/calls/calls.h"

#include "supervisor/scheduler/descriptors.h"
#include "supervisor/scheduler/monitor.h"
#include "supervisor/scheduler/shortcuts.h"
#include "supervisor/tracee/new_calls.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/select.h>

enum { MAX_FDS = 65536 };

/* The kernel answers, once it need not wait. */
long call_epoll(struct thread *t)
{
  if (node.is_server && t->number == SYS_epoll_pwait && !t->is_old && (int)t->args[3] == 0)
    shortcuts_offer(t);
  if (t->number == SYS_epoll_pwait)
    wait_set_timeout_ms(t, monitor_epoll_ms(t, (int)t->args[3]));
  else if (wait_read_timeout(t, t->args[3], 1, WAIT_RELATIVE) != 0)
    return CALL_KERNEL;
  signal_fds_refresh(t);
  timers_forget_closed();
  if ((int)t->args[2] <= 0 || descriptors_watch(t, (int)t->args[0], POLLIN) < 0 ||
      descriptors_ready(t) > 0)
    return CALL_KERNEL;
  return wait_masked(t, t->args[4]);
}

long call_poll(struct thread *t)
{
  static struct pollfd fds[MAX_FDS];
  const size_t count = (unsigned)t->args[1];
  if (count > MAX_FDS)
    return -EINVAL;
  if (tracee_peek(t, t->args[0], fds, count * sizeof *fds) != 0)
    return -EFAULT;
  if (t->is_old)
    wait_set_timeout_ms(t, (int)t->args[2]);
  const int error = t->is_old ? 0 : wait_read_timeout(t, t->args[2], 1, WAIT_RELATIVE);
  if (error != 0)
    return error;
  signal_fds_refresh(t);
  for (size_t i = 0; i < count; i++)
    (void)descriptors_watch(t, fds[i].fd, fds[i].events);
  (void)descriptors_ready(t);
  long result = 0;
  for (size_t i = 0; i < count; i++) {
    const int is_closed = fds[i].fd >= 0 && descriptors_watched(t)[i].fd < 0;
    fds[i].revents = (short)(is_closed ? POLLNVAL : descriptors_watched(t)[i].revents);
    result += fds[i].revents != 0;
  }
  if (result == 0)
    result = wait_masked(t, t->args[3]);
  if (result == CALL_PARK || result == CALL_KERNEL)
    return result;
  (void)tracee_poke(t, t->args[0], fds, count * sizeof *fds);
  if (!t->is_old)
    wait_write_rest(t, t->args[2], 1);
  return result;
}

/* The three sets of select: to read, to write, and exceptions. */
struct sets {
  int count;
  unsigned char bits[3][MAX_FDS / 8];
};

static int has(const struct sets *s, int set, int fd)
{
  return s->bits[set][fd / 8] >> fd % 8 & 1;
}

static int watch_sets(struct thread *t, struct sets *s)
{
  static const int events[3] = {POLLIN, POLLOUT, POLLPRI};
  for (int set = 0; set < 3; set++) {
    const long address = t->args[1 + set];
    memset(s->bits[set], 0, (size_t)(s->count + 7) / 8);
    if (address != 0 && tracee_peek(t, address, s->bits[set], (size_t)(s->count + 7) / 8) != 0)
      return -EFAULT;
    for (int fd = 0; fd < s->count; fd++)
      if (has(s, set, fd) && descriptors_watch(t, fd, events[set]) < 0)
        return -EBADF;
  }
  return 0;
}

/* Leaves only the ready descriptors in the sets. Returns their number. */
static long keep_ready(struct thread *t, struct sets *s)
{
  static const int counted[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  long count = 0;
  (void)descriptors_ready(t);
  for (int set = 0, i = 0; set < 3; set++)
    for (int fd = 0; fd < s->count; fd++) {
      if (!has(s, set, fd))
        continue;
      if (descriptors_watched(t)[i++].revents & counted[set])
        count++;
      else
        s->bits[set][fd / 8] &= (unsigned char)~(1u << fd % 8);
    }
  return count;
}

/* A program may name more descriptors than its sets have room for. Linux reads only as many as its
 * table of descriptors has. */
static int count_of(const struct thread *t)
{
  char status[TRACEE_FACT_BYTES];
  const int named = (int)t->args[0];
  if (named <= FD_SETSIZE)
    return named;
  const uint64_t table = tracee_number(tracee_fact(t, "status", status), "\nFDSize:", 10);
  const int most = table < MAX_FDS ? (int)table : MAX_FDS;
  return named < most ? named : most;
}

long call_select(struct thread *t)
{
  static struct sets s;
  const int64_t unit = t->is_old ? US : 1;
  long mask = 0;
  s.count = count_of(t);
  const int error = s.count < 0 ? -EINVAL : wait_read_timeout(t, t->args[4], unit, WAIT_RELATIVE);
  if (error != 0)
    return error;
  signal_fds_refresh(t);
  if (t->args[5] != 0 && t->is_signalled && tracee_peek(t, t->args[5], &mask, sizeof mask) != 0)
    return -EFAULT;
  long result = watch_sets(t, &s);
  if (result == 0)
    result = keep_ready(t, &s);
  if (result == 0)
    result = wait_masked(t, mask);
  for (int set = 0; set < 3 && result >= 0; set++)
    if (t->args[1 + set] != 0)
      (void)tracee_poke(t, t->args[1 + set], s.bits[set], (size_t)(s.count + 7) / 8);
  if (result >= 0 || result == -EINTR)
    wait_write_rest(t, t->args[4], unit);
  return result;
}

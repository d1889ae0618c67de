/* epoll, poll and select. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/monitor.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/tracee/new_calls.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/select.h>

enum { MAX_FDS = 65536 };

/* The kernel runs the call, but only when the call would not block. */
long call_epoll(struct thread *t)
{
  const int fd = (int)t->args[0], max_events = (int)t->args[2];
  const long timeout = t->args[3], mask_at = t->args[4];
  if (node.is_server && t->number == SYS_epoll_pwait && !t->is_old && (int)timeout == 0)
    shortcuts_offer(t);
  if (t->number == SYS_epoll_pwait)
    wait_set_timeout_ms(t, monitor_epoll_ms(t, (int)timeout));
  else if (wait_read_timeout(t, timeout, 1, WAIT_RELATIVE) != 0)
    return CALL_KERNEL;
  signal_fds_refresh(t);
  timers_forget_closed();
  if (max_events <= 0 || descriptors_watch(t, fd, POLLIN) < 0 || descriptors_ready(t) > 0)
    return CALL_KERNEL;
  return wait_masked(t, mask_at);
}

long call_poll(struct thread *t)
{
  const long fds_at = t->args[0], timeout = t->args[2], mask_at = t->args[3];
  static struct pollfd fds[MAX_FDS];
  const size_t count = (unsigned)t->args[1];
  if (count > MAX_FDS)
    return -EINVAL;
  if (tracee_peek(t, fds_at, fds, count * sizeof *fds) != 0)
    return -EFAULT;
  if (t->is_old)
    wait_set_timeout_ms(t, (int)timeout);
  const int error = t->is_old ? 0 : wait_read_timeout(t, timeout, 1, WAIT_RELATIVE);
  if (error != 0)
    return error;
  signal_fds_refresh(t);
  for (size_t i = 0; i < count; i++)
    (void)descriptors_watch(t, fds[i].fd, fds[i].events);
  (void)descriptors_ready(t);
  long result = 0;
  for (size_t i = 0; i < count; i++) {
    const bool is_closed = fds[i].fd >= 0 && descriptors_watched(t)[i].fd < 0;
    fds[i].revents = (short)(is_closed ? POLLNVAL : descriptors_watched(t)[i].revents);
    result += fds[i].revents != 0;
  }
  if (result == 0)
    result = wait_masked(t, mask_at);
  if (result == CALL_PARK || result == CALL_KERNEL)
    return result;
  (void)tracee_poke(t, fds_at, fds, count * sizeof *fds);
  if (!t->is_old)
    wait_write_rest(t, timeout, 1);
  return result;
}

/* The three sets of select: to read, to write, and exceptions. */
struct sets {
  int count;
  long at[3]; /* in the program, or 0 */
  unsigned char bits[3][MAX_FDS / 8];
};

static bool has(const struct sets *s, int set, int fd)
{
  return s->bits[set][fd / 8] >> fd % 8 & 1;
}

static int watch_sets(struct thread *t, struct sets *s)
{
  static const int events[3] = {POLLIN, POLLOUT, POLLPRI};
  for (int set = 0; set < 3; set++) {
    const long address = s->at[set];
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

/* Returns how many descriptors select examines. A program may pass a count that is larger than its
 * sets, so Linux limits the count to the size of the descriptor table. */
static int count_of(const struct thread *t, int named)
{
  char status[TRACEE_FACT_BYTES];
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
  const long timeout_at = t->args[4], mask_at = t->args[5];
  s.count = count_of(t, (int)t->args[0]);
  memcpy(s.at, t->args + 1, sizeof s.at);
  const int error = s.count < 0 ? -EINVAL : wait_read_timeout(t, timeout_at, unit, WAIT_RELATIVE);
  if (error != 0)
    return error;
  signal_fds_refresh(t);
  if (mask_at != 0 && t->is_signalled && tracee_peek(t, mask_at, &mask, sizeof mask) != 0)
    return -EFAULT;
  long result = watch_sets(t, &s);
  if (result == 0)
    result = keep_ready(t, &s);
  if (result == 0)
    result = wait_masked(t, mask);
  for (int set = 0; set < 3 && result >= 0; set++)
    if (s.at[set] != 0)
      (void)tracee_poke(t, s.at[set], s.bits[set], (size_t)(s.count + 7) / 8);
  if (result >= 0 || result == -EINTR)
    wait_write_rest(t, timeout_at, unit);
  return result;
}

#include "sim/supervisor/files/streams.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/scheduler/schedule.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static char piece[64 << 10];

static int option_of(int socket, int name)
{
  int value = 0;
  (void)getsockopt(socket, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
  return value;
}

bool streams_may_wait(int copy, int flags)
{
  return !(flags & MSG_DONTWAIT) && !(fcntl(copy, F_GETFL) & O_NONBLOCK);
}

long streams_wait(struct thread *t, int copy, int timeout_option)
{
  struct timeval limit = {};
  if (!t->is_retry &&
      getsockopt(copy, SOL_SOCKET, timeout_option, &limit, &(socklen_t){sizeof limit}) == 0 &&
      timerisset(&limit))
    t->deadline = node.clock->now + wait_ns_of((int64_t[2]){limit.tv_sec, limit.tv_usec}, US);
  if (t->moved > 0)
    return wait_or(t, (long)t->moved, (long)t->moved);
  return wait_or(t, -EAGAIN, t->deadline != NEVER ? -EINTR : CALL_RESTART);
}

long streams_await_input(struct thread *t, int copy, int flags)
{
  if (streams_may_wait(copy, flags))
    return streams_wait(t, copy, SO_RCVTIMEO);
  schedule_spin(t, FREE_POLLS);
  return -EAGAIN;
}

long streams_try(struct thread *t, int copy, long number, const long args[6])
{
  const int flags = descriptors_unblock(copy);
  const long result = inject_call(t, number, args);
  descriptors_restore(copy, flags);
  return result;
}

/* --- long transfers ----------------------------------------------------- */

static long read_piece(const struct thread *t, int copy, struct iovec to)
{
  const ssize_t n = read(copy, piece, to.iov_len);
  if (n < 0)
    return -errno;
  return tracee_poke(t, (long)to.iov_base, piece, (size_t)n) != 0 ? -EFAULT : n;
}

static long write_piece(const struct thread *t, int copy, struct iovec from)
{
  if (tracee_peek(t, (long)from.iov_base, piece, from.iov_len) != 0)
    return -EFAULT;
  const ssize_t n = write(copy, piece, from.iov_len);
  return n < 0 ? -errno : n;
}

/* Transfers at least `wanted` bytes for a blocking call. The kernel transfers the first bytes, and
 * so handles errors, signals and control messages. We transfer the rest whenever the descriptor is
 * ready. */
static long move(struct thread *t, const struct transfer *x, int copy, size_t wanted, bool is_read)
{
  long n = 1;
  node.must_poll = true;
  if (t->moved == 0) {
    n = streams_try(t, copy, x->number, x->args);
    if (n <= 0 && n != -EAGAIN)
      return n;
    t->moved = n > 0 ? (size_t)n : 0;
  }
  const int flags = descriptors_unblock(copy);
  while (n > 0 && t->moved < wanted) {
    const struct iovec next = buffers_piece(&x->buffers, t->moved, sizeof piece);
    n = is_read ? read_piece(t, copy, next) : write_piece(t, copy, next);
    t->moved += n > 0 ? (size_t)n : 0;
  }
  descriptors_restore(copy, flags);
  return n == -EAGAIN ? streams_wait(t, copy, is_read ? SO_RCVTIMEO : SO_SNDTIMEO) : (long)t->moved;
}

/* --- reading and writing ------------------------------------------------ */

/* Returns how many bytes a blocking read of a socket waits for. */
static size_t low_water(const struct transfer *x, int copy)
{
  const size_t total = x->buffers.total;
  if (x->flags & (MSG_PEEK | MSG_OOB) || option_of(copy, SO_TYPE) != SOCK_STREAM)
    return 1;
  const size_t mark = x->flags & MSG_WAITALL ? total : (size_t)option_of(copy, SO_RCVLOWAT);
  return mark < total ? mark : total;
}

long streams_read(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  const int copy = d->copy, is_socket = S_ISSOCK(d->file.st_mode);
  if (x->buffers.total == 0 && !is_socket)
    return CALL_KERNEL;
  if (descriptors_ready(t) > 0) {
    const size_t wanted = is_socket && streams_may_wait(copy, x->flags) ? low_water(x, copy) : 1;
    t->spins = 0;
    return wanted > 1 ? move(t, x, copy, wanted, true) : CALL_KERNEL;
  }
  if (!streams_may_wait(copy, x->flags) || (fcntl(copy, F_GETFL) & O_ACCMODE) == O_WRONLY) {
    schedule_spin(t, FREE_POLLS);
    return CALL_KERNEL;
  }
  if (is_socket && !t->is_retry) { /* it may fail at once, or have nothing to wait for */
    const long result = streams_try(t, copy, x->number, x->args);
    if (result != -EAGAIN)
      return result;
  }
  return streams_wait(t, copy, SO_RCVTIMEO);
}

/* A descriptor that polls as writable accepts PIPE_BUF bytes without blocking. A descriptor that
 * does not may still accept some bytes. */
long streams_write(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  const int copy = d->copy, is_socket = S_ISSOCK(d->file.st_mode);
  node.must_poll = true;
  if (!is_socket && x->buffers.total <= PIPE_BUF && descriptors_ready(t) > 0)
    return CALL_KERNEL;
  if (streams_may_wait(copy, x->flags))
    return move(t, x, copy, x->buffers.total, false);
  if (descriptors_ready(t) > 0)
    t->spins = 0;
  else
    schedule_spin(t, FREE_POLLS);
  return CALL_KERNEL;
}

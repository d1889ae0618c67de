/* Calls that read, write or copy. */
#include "sim/supervisor/dispatch/dispatch.h"

#include "sim/supervisor/files/files.h"
#include "sim/supervisor/files/unix_sockets.h"
#include "sim/supervisor/net/socket_calls.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>

/* Returns whether the descriptor is closed, or of the wrong kind for the transfer. The kernel fails
 * such a call at once. */
static bool is_misplaced(const struct transfer *x, const struct descriptor *d)
{
  return d->copy < 0 || (x->needs_socket && !S_ISSOCK(d->file.st_mode)) ||
         (x->offset != TRANSFER_AT_POSITION && !S_ISREG(d->file.st_mode));
}

long dispatch_read(struct thread *t, const struct transfer *x)
{
  const struct descriptor d = descriptors_find(t, x->fd, POLLIN);
  if (is_misplaced(x, &d))
    return CALL_KERNEL;
  struct sock *s = socket_calls_find(t, &d);
  if (s == nullptr)
    return S_ISSOCK(d.file.st_mode) ? unix_receive(t, x, &d) : io_read(t, x, &d);
  return socket_calls_receive(t, x, &d, s);
}

long dispatch_write(struct thread *t, const struct transfer *x)
{
  if (t->sync.is_waiting)
    return syncs_await(t);
  const struct descriptor d = descriptors_find(t, x->fd, POLLOUT);
  if (is_misplaced(x, &d))
    return CALL_KERNEL;
  struct sock *s = socket_calls_find(t, &d);
  if (s == nullptr)
    return S_ISSOCK(d.file.st_mode) ? unix_send(t, x, &d) : io_write(t, x, &d);
  return socket_calls_send(t, x, &d, s);
}

/* --- batches ------------------------------------------------------------ */

/* The ns that a batch has left, NEVER without a time-out, or -errno. */
static int64_t time_left(const struct thread *t, long timeout_at)
{
  int64_t time[2];
  if (timeout_at == 0)
    return NEVER;
  if (tracee_peek(t, timeout_at, time, sizeof time) != 0)
    return -EFAULT;
  const int64_t allowed = wait_ns_of(time, 1), used = node.clock->now - t->batch.began_at;
  if (allowed < 0)
    return allowed;
  return allowed > used ? allowed - used : 0;
}

/* As in Linux, the time-out is checked only after a message, and an error counts only for the first
 * message. A send that is cut short ends the batch. */
static long run_batch(struct thread *t, struct transfer *x, transfer_decoder *decode,
                      transfer_handler *handle)
{
  const int64_t left = time_left(t, x->batch.timeout_at);
  long result = left < 0 ? left : 0;
  while (result == 0 && t->batch.done < x->batch.count) {
    result = transfer_complete(t, x, handle(t, x));
    if (result < 0)
      break;
    const unsigned bytes = (unsigned)result;
    (void)tracee_poke(t, x->batch.result_at, &bytes, sizeof bytes);
    wait_next_request(t);
    if (left == 0 || (handle == dispatch_write && bytes < x->buffers.total))
      break;
    result = transfer_decode(t, decode, t->number, t->args, x);
  }
  if (result == CALL_PARK || t->batch.done == 0)
    return result;
  (void)wait_write_time(t, x->batch.timeout_at, left, 1);
  return t->batch.done;
}

long dispatch_transfers(struct thread *t, transfer_decoder *decode, transfer_handler *handle)
{
  struct transfer x;
  const int error = transfer_decode(t, decode, t->number, t->args, &x);
  if (error != 0)
    return error;
  return x.batch.result_at != 0 ? run_batch(t, &x, decode, handle) : handle(t, &x);
}

/* --- copies ------------------------------------------------------------- */

static long prepare_side(struct thread *t, const struct descriptor *d, bool is_target)
{
  struct sock *s = socket_calls_find(t, d);
  return s != nullptr ? socket_calls_prepare_copy(t, s, d->copy, is_target) : 0;
}

long call_copy(struct thread *t)
{
  struct copying c;
  if (t->sync.is_waiting)
    return syncs_await(t);
  long result = copying_decode(t, &c);
  if (result == 0)
    result = prepare_side(t, &c.from.d, false);
  if (result == 0)
    result = prepare_side(t, &c.to.d, true);
  return result != 0 ? result : copies_run(t, &c);
}

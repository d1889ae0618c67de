#include "sim/supervisor/requests/transfer.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>

int transfer_decode(const struct thread *t, transfer_decoder *decode, long number,
                    const long args[6], struct transfer *x)
{
  *x = (struct transfer){.fd = (int)args[0], .offset = TRANSFER_AT_POSITION, .number = number};
  memcpy(x->args, args, sizeof x->args);
  return decode(t, args, x);
}

long transfer_complete(struct thread *t, const struct transfer *x, long result)
{
  return result == CALL_KERNEL ? inject_call(t, x->number, x->args) : result;
}

/* --- any descriptor ----------------------------------------------------- */

int decode_plain(const struct thread *t, const long args[6], struct transfer *x)
{
  (void)t;
  x->buffers = buffers_of_one(args[1], (size_t)args[2]);
  x->has_shortcut = x->number == SYS_read || x->number == SYS_write;
  return 0;
}

int decode_plain_at(const struct thread *t, const long args[6], struct transfer *x)
{
  x->offset = args[3];
  return x->offset < 0 ? -EINVAL : decode_plain(t, args, x);
}

int decode_vector(const struct thread *t, const long args[6], struct transfer *x)
{
  return buffers_of_list(t, args[1], (unsigned)args[2], &x->buffers);
}

int decode_vector_at(const struct thread *t, const long args[6], struct transfer *x)
{
  x->offset = args[3];
  return x->offset < 0 ? -EINVAL : decode_vector(t, args, x);
}

int decode_vector_flags(const struct thread *t, const long args[6], struct transfer *x)
{
  x->offset = args[3];
  x->file_flags = (int)args[5];
  x->flags = x->file_flags & RWF_NOWAIT ? MSG_DONTWAIT : 0;
  return x->offset < TRANSFER_AT_POSITION ? -EINVAL : decode_vector(t, args, x);
}

/* --- sockets ------------------------------------------------------------ */

int decode_sendto(const struct thread *t, const long args[6], struct transfer *x)
{
  x->needs_socket = true;
  x->flags = (int)args[3];
  x->address = (struct region){.at = args[4], .size = args[4] != 0 ? (int)args[5] : 0};
  return decode_plain(t, args, x);
}

int decode_recvfrom(const struct thread *t, const long args[6], struct transfer *x)
{
  x->needs_socket = true;
  x->flags = (int)args[3];
  x->address = (struct region){.at = args[4], .size_at = args[5]};
  return decode_plain(t, args, x);
}

int decode_message(const struct thread *t, const long args[6], struct transfer *x)
{
  const long at = args[1];
  struct msghdr m;
  if (tracee_peek(t, at, &m, sizeof m) != 0)
    return -EFAULT;
  if (m.msg_iovlen > IOV_MAX)
    return -EMSGSIZE;
  if (m.msg_controllen > INT_MAX)
    return -ENOBUFS;
  x->needs_socket = true;
  x->flags = (int)args[2];
  x->address = (struct region){(long)m.msg_name, m.msg_name != nullptr ? (int)m.msg_namelen : 0,
                               at + (long)offsetof(struct msghdr, msg_namelen)};
  x->control = (struct region){(long)m.msg_control, (int)m.msg_controllen,
                               at + (long)offsetof(struct msghdr, msg_controllen)};
  x->flags_at = at + (long)offsetof(struct msghdr, msg_flags);
  return buffers_of_list(t, (long)m.msg_iov, m.msg_iovlen, &x->buffers);
}

/* Decodes the next message of a batch as a call of sendmsg or recvmsg. */
static int decode_next(const struct thread *t, const long args[6], long number, long flags,
                       struct transfer *x)
{
  const long at = args[1] + (long)(t->batch.done * sizeof(struct mmsghdr));
  const unsigned count = (unsigned)args[2];
  const int error =
    count > 0 ? transfer_decode(t, decode_message, number, (long[6]){args[0], at, flags}, x) : 0;
  x->batch.count = count < IOV_MAX ? count : IOV_MAX;
  x->batch.result_at = at + (long)offsetof(struct mmsghdr, msg_len);
  return error;
}

int decode_sendmmsg(const struct thread *t, const long args[6], struct transfer *x)
{
  return decode_next(t, args, SYS_sendmsg, args[3], x);
}

int decode_recvmmsg(const struct thread *t, const long args[6], struct transfer *x)
{
  long flags = args[3] & ~MSG_WAITFORONE;
  if (args[3] & MSG_WAITFORONE && t->batch.done > 0)
    flags |= MSG_DONTWAIT;
  const int error = decode_next(t, args, SYS_recvmsg, flags, x);
  x->batch.timeout_at = args[4];
  return error;
}

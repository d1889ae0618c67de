#include "supervisor/files/buffers.h"

#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>

enum { MAX_TOTAL = 0x7ffff000 }; /* that Linux moves in one call */

static int read_list(const struct thread *t, long address, size_t count, struct buffers *b)
{
  if (count > IOV_MAX)
    return -EINVAL;
  b->count = (int)count;
  return tracee_peek(t, address, b->parts, count * sizeof *b->parts);
}

static int read_parts(const struct thread *t, struct buffers *b)
{
  struct msghdr message;
  switch (t->number) {
  case SYS_readv:
  case SYS_writev:
  case SYS_pwritev:
  case SYS_preadv2:
  case SYS_pwritev2:
    return read_list(t, t->args[1], (unsigned)t->args[2], b);
  case SYS_recvmsg:
  case SYS_sendmsg:
    if (tracee_peek(t, t->args[1], &message, sizeof message) != 0)
      return -EFAULT;
    return read_list(t, (long)message.msg_iov, message.msg_iovlen, b);
  default:
    b->count = 1;
    b->parts[0] = (struct iovec){(void *)t->args[1], (size_t)t->args[2]};
    return 0;
  }
}

int buffers_of_call(const struct thread *t, struct buffers *b)
{
  const int error = read_parts(t, b);
  b->total = 0;
  for (int i = 0; i < b->count && error == 0; i++) {
    if (b->parts[i].iov_len > MAX_TOTAL - b->total)
      b->parts[i].iov_len = MAX_TOTAL - b->total;
    b->total += b->parts[i].iov_len;
  }
  return error;
}

struct iovec buffers_piece(const struct buffers *b, size_t skipped, size_t max)
{
  const struct iovec *part = b->parts;
  for (; skipped >= part->iov_len; part++)
    skipped -= part->iov_len;
  const size_t rest = part->iov_len - skipped;
  return (struct iovec){(char *)part->iov_base + skipped, rest < max ? rest : max};
}

int buffers_gather(const struct thread *t, const struct buffers *b, char *to)
{
  for (int i = 0; i < b->count; to += b->parts[i++].iov_len)
    if (tracee_peek(t, (long)b->parts[i].iov_base, to, b->parts[i].iov_len) != 0)
      return -EFAULT;
  return 0;
}

int buffers_scatter(const struct thread *t, const struct buffers *b, struct slice from)
{
  for (size_t done = 0; done < from.length;) {
    const struct iovec piece = buffers_piece(b, done, from.length - done);
    if (tracee_poke(t, (long)piece.iov_base, from.data + done, piece.iov_len) != 0)
      return -EFAULT;
    done += piece.iov_len;
  }
  return 0;
}

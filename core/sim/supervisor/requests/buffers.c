#include "sim/supervisor/requests/buffers.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>

enum { MAX_TOTAL = 0x7ffff000 }; /* the most bytes that Linux transfers in one call */

static struct iovec parts[IOV_MAX];

struct buffers buffers_of_one(long at, size_t size)
{
  parts[0] = (struct iovec){(void *)at, size < MAX_TOTAL ? size : MAX_TOTAL};
  return (struct buffers){.total = parts[0].iov_len, .count = 1, .parts = parts};
}

int buffers_of_list(const struct thread *t, long at, size_t count, struct buffers *b)
{
  if (count > IOV_MAX)
    return -EINVAL;
  if (tracee_peek(t, at, parts, count * sizeof *parts) != 0)
    return -EFAULT;
  *b = (struct buffers){.count = (int)count, .parts = parts, .list_at = at};
  for (size_t i = 0; i < count; i++) {
    if (parts[i].iov_len > MAX_TOTAL - b->total)
      parts[i].iov_len = MAX_TOTAL - b->total;
    b->total += parts[i].iov_len;
  }
  return 0;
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

/* sendfile, copy_file_range, splice and tee: calls that copy from one descriptor to another.
 *
 * We make them between our copies of the descriptors, and never let them block. */
#include "supervisor/files/files.h"

#include "supervisor/files/streams.h"
#include "supervisor/scheduler/descriptors.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { PIECE_BYTES = 64 << 10 };

struct side {
  long fd;
  long offset_at; /* the address of an offset, or 0 */
  off_t offset;
  int copy;
  struct stat file;
};

struct copying {
  struct side from, to;
  size_t count;
  unsigned flags;
};

static struct copying read_call(const struct thread *t)
{
  const long *a = t->args;
  if (t->number == SYS_sendfile)
    return (struct copying){{.fd = a[1], .offset_at = a[2]}, {.fd = a[0]}, (size_t)a[3], 0};
  if (t->number == SYS_tee)
    return (struct copying){{.fd = a[0]}, {.fd = a[1]}, (size_t)a[2], (unsigned)a[3]};
  return (struct copying){
    {.fd = a[0], .offset_at = a[1]}, {.fd = a[2], .offset_at = a[3]}, (size_t)a[4], (unsigned)a[5]};
}

static int open_side(struct thread *t, struct side *s, int events)
{
  s->copy = descriptors_watch(t, (int)s->fd, events);
  if (s->copy < 0 || fstat(s->copy, &s->file) != 0)
    return -EBADF;
  return s->offset_at != 0 ? tracee_peek(t, s->offset_at, &s->offset, sizeof s->offset) : 0;
}

static off_t *offset_of(struct side *s)
{
  return s->offset_at != 0 ? &s->offset : NULL;
}

static off_t position_of(const struct side *s)
{
  return s->offset_at != 0 ? s->offset : lseek(s->copy, 0, SEEK_CUR);
}

static void advance(struct side *s, off_t count)
{
  if (s->offset_at != 0)
    s->offset += count;
  else
    (void)lseek(s->copy, count, SEEK_CUR);
}

/* The kernel's own call would refuse to copy between a real file and one in our memory. */
static ssize_t copy_range(struct copying *c, size_t count)
{
  static char piece[PIECE_BYTES];
  errno = fcntl(c->to.copy, F_GETFL) & O_APPEND ? EBADF : EINVAL;
  if (errno == EBADF || c->flags != 0 || !S_ISREG(c->from.file.st_mode) ||
      !S_ISREG(c->to.file.st_mode))
    return -1;
  ssize_t n = pread(c->from.copy, piece, count, position_of(&c->from));
  if (n > 0)
    n = pwrite(c->to.copy, piece, (size_t)n, position_of(&c->to));
  if (n > 0) {
    advance(&c->from, n);
    advance(&c->to, n);
  }
  return n;
}

static ssize_t copy_once(const struct thread *t, struct copying *c, size_t count)
{
  const unsigned flags = c->flags | SPLICE_F_NONBLOCK;
  switch (t->number) {
  case SYS_sendfile:
    return sendfile(c->to.copy, c->from.copy, offset_of(&c->from), count);
  case SYS_splice:
    return splice(c->from.copy, offset_of(&c->from), c->to.copy, offset_of(&c->to), count, flags);
  case SYS_tee:
    return tee(c->from.copy, c->to.copy, count, flags);
  default:
    return copy_range(c, count);
  }
}

/* How many of `count` bytes a source has. */
static size_t available(const struct side *from, size_t count)
{
  int in_pipe = 0;
  (void)ioctl(from->copy, FIONREAD, &in_pipe);
  const off_t rest = S_ISREG(from->file.st_mode) ? from->file.st_size - position_of(from) : in_pipe;
  return rest <= 0 ? 0 : (size_t)rest < count ? (size_t)rest : count;
}

/* Returns the bytes that it has copied, or -errno. */
static long copy_piece(const struct thread *t, struct copying *c)
{
  const size_t rest = c->count - t->moved, count = rest < PIECE_BYTES ? rest : PIECE_BYTES;
  const int stream = transfer_stream_of(&c->to.file);
  if (S_ISREG(c->to.file.st_mode)) {
    const int error = storage_prepare(c->to.copy, position_of(&c->to), available(&c->from, count));
    if (error != 0)
      return error;
  }
  const int from_flags = descriptors_unblock(c->from.copy);
  const int to_flags = descriptors_unblock(c->to.copy);
  const ssize_t n = copy_once(t, c, count);
  const long result = n < 0 ? -errno : n;
  descriptors_restore(c->to.copy, to_flags);
  descriptors_restore(c->from.copy, from_flags);
  if (n > 0 && stream >= 0)
    (void)!read(node.output_fds[stream], transfer_extend_output(stream, (size_t)n), (size_t)n);
  return result;
}

/* Waits for the side that is not ready. */
static long wait_for_side(struct thread *t, const struct copying *c)
{
  struct pollfd *watched = descriptors_watched(t);
  (void)descriptors_ready(t);
  const int has_data = watched[0].revents != 0;
  const int copy = has_data ? c->to.copy : c->from.copy;
  if (c->flags & SPLICE_F_NONBLOCK || !streams_may_wait(t, copy))
    return t->moved > 0 ? (long)t->moved : -EAGAIN;
  descriptors_await_change(t);
  return streams_wait(t, copy, has_data ? SO_SNDTIMEO : SO_RCVTIMEO);
}

long call_copy(struct thread *t)
{
  if (t->sync_mark != 0)
    return storage_await_sync(t);
  struct copying c = read_call(t);
  long n = open_side(t, &c.from, POLLIN);
  if (n == 0)
    n = open_side(t, &c.to, POLLOUT);
  if (n != 0)
    return n;
  if (S_ISCHR(c.from.file.st_mode)) /* it might be real random bits; programs then read it */
    return -EINVAL;
  const int is_short = t->number != SYS_sendfile && t->number != SYS_copy_file_range;
  node.must_poll = 1;
  do {
    n = copy_piece(t, &c);
    t->moved += n > 0 ? (size_t)n : 0;
  } while (n > 0 && t->moved < c.count && !is_short);
  if (c.from.offset_at != 0)
    (void)tracee_poke(t, c.from.offset_at, &c.from.offset, sizeof c.from.offset);
  if (c.to.offset_at != 0)
    (void)tracee_poke(t, c.to.offset_at, &c.to.offset, sizeof c.to.offset);
  if (t->moved > 0 && S_ISREG(c.to.file.st_mode))
    return storage_end_write(t, c.to.copy);
  if (n == -EAGAIN && !(t->moved > 0 && S_ISFIFO(c.to.file.st_mode)))
    return wait_for_side(t, &c);
  return t->moved > 0 ? (long)t->moved : n;
}

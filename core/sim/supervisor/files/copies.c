/* sendfile, copy_file_range, splice and tee: calls that copy from one descriptor to another.
 *
 * We make them between our copies of the descriptors, and never let them block. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PIECE_BYTES = 64 << 10 };

static off_t *offset_of(struct copying_side *s)
{
  return s->offset_at != 0 ? &s->offset : nullptr;
}

static off_t position_of(const struct copying_side *s)
{
  return s->offset_at != 0 ? s->offset : lseek(s->d.copy, 0, SEEK_CUR);
}

static void advance(struct copying_side *s, off_t count)
{
  if (s->offset_at != 0)
    s->offset += count;
  else
    (void)lseek(s->d.copy, count, SEEK_CUR);
}

static int overlaps_itself(const struct copying *c, size_t count)
{
  const struct stat *from = &c->from.d.file, *to = &c->to.d.file;
  if (from->st_ino != to->st_ino || from->st_dev != to->st_dev)
    return 0;
  const off_t distance = labs(position_of(&c->to) - position_of(&c->from));
  return distance < (off_t)count && distance < from->st_size - position_of(&c->from);
}

/* Emulates copy_file_range. The kernel would refuse to copy between a real file and a file in our
 * memory. */
static ssize_t copy_range(struct copying *c, size_t count)
{
  static char piece[PIECE_BYTES];
  errno = fcntl(c->to.d.copy, F_GETFL) & O_APPEND ? EBADF : EINVAL;
  if (errno == EBADF || c->flags != 0 || !S_ISREG(c->from.d.file.st_mode) ||
      !S_ISREG(c->to.d.file.st_mode) || overlaps_itself(c, count))
    return -1;
  ssize_t n = pread(c->from.d.copy, piece, count, position_of(&c->from));
  if (n > 0)
    n = pwrite(c->to.d.copy, piece, (size_t)n, position_of(&c->to));
  if (n > 0) {
    advance(&c->from, n);
    advance(&c->to, n);
  }
  return n;
}

static ssize_t copy_once(struct copying *c, size_t count)
{
  const unsigned flags = c->flags | SPLICE_F_NONBLOCK;
  switch (c->kind) {
  case COPYING_SENDFILE:
    return sendfile(c->to.d.copy, c->from.d.copy, offset_of(&c->from), count);
  case COPYING_SPLICE:
    return splice(c->from.d.copy, offset_of(&c->from), c->to.d.copy, offset_of(&c->to), count,
                  flags);
  case COPYING_TEE:
    return tee(c->from.d.copy, c->to.d.copy, count, flags);
  default:
    return copy_range(c, count);
  }
}

/* How many of `count` bytes a source has. */
static size_t available(const struct copying_side *from, size_t count)
{
  int in_pipe = 0;
  (void)ioctl(from->d.copy, FIONREAD, &in_pipe);
  const off_t rest =
    S_ISREG(from->d.file.st_mode) ? from->d.file.st_size - position_of(from) : in_pipe;
  return rest <= 0 ? 0 : (size_t)rest < count ? (size_t)rest : count;
}

/* Copies up to PIECE_BYTES. Returns the number of bytes copied, or -errno. */
static long copy_piece(const struct thread *t, struct copying *c)
{
  const size_t rest = c->count - t->moved;
  size_t count = rest < PIECE_BYTES ? rest : PIECE_BYTES;
  const int stream = io_stream_of(&c->to.d.file);
  if (S_ISREG(c->to.d.file.st_mode)) {
    const size_t wanted = available(&c->from, count);
    const long room = storage_prepare(c->to.d.copy, position_of(&c->to), wanted);
    if (room < 0)
      return room;
    count = (size_t)room < wanted ? (size_t)room : count;
  }
  const int from_flags = descriptors_unblock(c->from.d.copy);
  const int to_flags = descriptors_unblock(c->to.d.copy);
  const ssize_t n = copy_once(c, count);
  const long result = n < 0 ? -errno : n;
  descriptors_restore(c->to.d.copy, to_flags);
  descriptors_restore(c->from.d.copy, from_flags);
  if (n > 0 && stream >= 0)
    (void)!read(node.output_fds[stream], io_extend_output(stream, (size_t)n), (size_t)n);
  return result;
}

/* Waits for the side that is not ready. */
static long wait_for_side(struct thread *t, const struct copying *c)
{
  struct pollfd *watched = descriptors_watched(t);
  (void)descriptors_ready(t);
  const bool has_data = watched[0].revents != 0;
  const int copy = has_data ? c->to.d.copy : c->from.d.copy;
  if (c->flags & SPLICE_F_NONBLOCK || !streams_may_wait(copy, 0))
    return t->moved > 0 ? (long)t->moved : -EAGAIN;
  descriptors_await_change(t);
  return streams_wait(t, copy, has_data ? SO_SNDTIMEO : SO_RCVTIMEO);
}

long copies_run(struct thread *t, struct copying *c)
{
  long n;
  /* A device might give real random bits; programs fall back to read. */
  if (S_ISCHR(c->from.d.file.st_mode))
    return -EINVAL;
  const bool is_short = c->kind != COPYING_SENDFILE && c->kind != COPYING_FILE_RANGE;
  node.must_poll = true;
  do {
    n = copy_piece(t, c);
    t->moved += n > 0 ? (size_t)n : 0;
  } while (n > 0 && t->moved < c->count && !is_short);
  if (c->from.offset_at != 0)
    (void)tracee_poke(t, c->from.offset_at, &c->from.offset, sizeof c->from.offset);
  if (c->to.offset_at != 0)
    (void)tracee_poke(t, c->to.offset_at, &c->to.offset, sizeof c->to.offset);
  if (t->moved > 0 && S_ISREG(c->to.d.file.st_mode))
    return storage_end_write(t, &c->to.d);
  if (n == -EAGAIN && !(t->moved > 0 && S_ISFIFO(c->to.d.file.st_mode)))
    return wait_for_side(t, c);
  return t->moved > 0 ? (long)t->moved : n;
}

#include "sim/supervisor/net/pair.h"

#include "sim/supervisor/net/options.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  MAX_PIECES = 128,         /* the kernel charges about 768 bytes for each write, however small */
  BUFFER_BYTES = 100 << 10, /* the same on any machine. The kernel doubles it */
  FILLER_BYTES = 60 << 10   /* a Unix socket is writable up to a quarter of its buffer */
};

static char filler[FILLER_BYTES];
static int hang_ups = -1; /* an epoll of our ends */

/* The pair's time-outs are those of the socket, which may have inherited them. */
static void set_timeout(int copy, int name, struct timeval limit)
{
  if (timerisset(&limit))
    (void)setsockopt(copy, SOL_SOCKET, name, &limit, sizeof limit);
}

static void set_buffer(int end, int window)
{
  const int size = window / 2 < BUFFER_BYTES ? window / 2 : BUFFER_BYTES;
  (void)setsockopt(end, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
}

/* Only a connection gets smaller buffers. Other sockets need the room for the bytes that
 * pair_set_readable writes. */
void pair_resize(const struct sock *s, int copy)
{
  const bool is_connection = s->peer_ip != 0 && s->type == SOCK_IS_TCP;
  set_buffer(copy, is_connection ? options_window(s, OPTION_SEND_BUFFER) : OPTIONS_MAX_WINDOW);
  set_buffer(s->ours,
             is_connection ? options_window(s, OPTION_RECEIVE_BUFFER) : OPTIONS_MAX_WINDOW);
}

int pair_attach(struct sock *s, int ours, int copy)
{
  struct epoll_event event = {.events = EPOLLONESHOT, .data.u64 = (uint64_t)s->id};
  struct stat file;
  s->ours = ours;
  if (ours < 0 || copy < 0 || fstat(copy, &file) != 0)
    return -1;
  if (hang_ups < 0)
    hang_ups = epoll_create1(EPOLL_CLOEXEC);
  pair_resize(s, copy);
  set_timeout(copy, SO_RCVTIMEO, s->options.receive_timeout);
  set_timeout(copy, SO_SNDTIMEO, s->options.send_timeout);
  sock_set_inode(s, file.st_ino);
  return epoll_ctl(hang_ups, EPOLL_CTL_ADD, ours, &event);
}

long pair_open(struct thread *t, struct sock *s, long flags)
{
  int ends[2] = {};
  const long at = shared_pages_lend_at(0, ends, sizeof ends);
  const long type = SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC));
  const long error = inject_call(t, SYS_socketpair, (long[6]){AF_UNIX, type, 0, at});
  if (error != 0 || tracee_peek(t, at, ends, sizeof ends) != 0)
    return error != 0 ? error : -EFAULT;
  const int copy = tracee_copy_fd(t->process, ends[0]);
  s->user = t->process->id;
  s->user_fd = ends[0];
  if (pair_attach(s, tracee_copy_fd(t->process, ends[1]), copy) != 0)
    node_fail(ENDING_ENGINE, "could not be given a socket: %s", strerror(errno));
  (void)close(copy);
  (void)inject_call(t, SYS_close, (long[6]){ends[1]});
  return ends[0];
}

/* We look for the program's end where its last call had it. If the descriptor has moved since, the
 * result is -1, and callers do without the copy. */
int pair_borrow(const struct sock *s)
{
  const struct process *p = node_process(s->user);
  const int copy = p != nullptr && !p->has_ended ? tracee_copy_fd(p, s->user_fd) : -1;
  struct stat file;
  if (copy < 0 || (fstat(copy, &file) == 0 && S_ISSOCK(file.st_mode) && file.st_ino == s->inode))
    return copy;
  (void)close(copy);
  return -1;
}

void pair_note_change(const struct sock *s)
{
  node.must_poll = true;
  if (s->has_reader)
    descriptors_note_change();
}

/* Makes the program's end report an error once ours is closed. A Unix socket gets an error if its
 * peer is closed with unread bytes, so we write a byte from the program's end. */
static void raise_error(const struct sock *s)
{
  const int copy = pair_borrow(s);
  if (copy < 0)
    return;
  (void)send(copy, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  (void)close(copy);
}

void pair_close(struct sock *s)
{
  if (s->ours < 0)
    return;
  if (s->error != 0)
    raise_error(s);
  (void)close(s->ours);
  s->ours = -1;
  pair_note_change(s);
}

int pair_take_error(struct sock *s, int copy)
{
  const int error = s->error;
  int raised;
  (void)getsockopt(copy, SOL_SOCKET, SO_ERROR, &raised, &(socklen_t){sizeof raised});
  s->error = 0;
  if (s->type == SOCK_IS_UDP && s->queue.first == nullptr)
    pair_clear_readable(s, copy);
  return error;
}

void pair_set_readable(struct sock *s)
{
  const int copy = s->pieces >= MAX_PIECES ? pair_borrow(s) : -1;
  if (copy >= 0) {
    pair_clear_readable(s, copy);
    (void)close(copy);
  }
  if (send(s->ours, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL) == 1)
    s->pieces++;
  node.must_poll = true;
}

void pair_clear_readable(struct sock *s, int copy)
{
  if (s->pieces > 0)
    (void)recv(copy, filler, sizeof filler, MSG_DONTWAIT);
  s->pieces = 0;
}

void pair_take_back(struct sock *s, int copy)
{
  struct bytes *in = &s->in.bytes;
  const size_t later = in->length;
  int count = 0;
  s->pieces = 0;
  if (ioctl(copy, FIONREAD, &count) != 0 || count == 0)
    return;
  (void)node_extend(in, (size_t)count);
  memmove(in->data + count, in->data, later);
  (void)recv(copy, in->data, (size_t)count, MSG_DONTWAIT);
}

static void write_piece(struct sock *s)
{
  const ssize_t n =
    send(s->ours, s->in.bytes.data, s->in.bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL);
  if (n <= 0)
    return;
  bytes_consume(&s->in.bytes, (size_t)n);
  s->pieces += s->pieces < MAX_PIECES;
  pair_note_change(s);
}

/* Many small writes fill a pair long before their bytes would. When that happens, we take them back
 * and write them again as one piece. */
void pair_fill(struct sock *s)
{
  const int many = MAX_PIECES * options_window(s, OPTION_RECEIVE_BUFFER) / OPTIONS_MAX_WINDOW;
  write_piece(s);
  const int copy = s->in.bytes.length > 0 && s->pieces >= many ? pair_borrow(s) : -1;
  if (copy < 0)
    return;
  pair_take_back(s, copy);
  (void)close(copy);
  write_piece(s);
}

void pair_block_writes(int copy)
{
  (void)send(copy, filler, sizeof filler, MSG_DONTWAIT | MSG_NOSIGNAL);
}

void pair_allow_writes(const struct sock *s)
{
  (void)recv(s->ours, filler, sizeof filler, MSG_DONTWAIT);
  node.must_poll = true;
}

void pair_look_for_hang_ups(void)
{
  struct epoll_event events[64];
  for (int count = COUNT(events); count == COUNT(events) && hang_ups >= 0;) {
    count = epoll_wait(hang_ups, events, COUNT(events), 0);
    for (int i = 0; i < count; i++) {
      struct sock *s = sock_with_id((int64_t)events[i].data.u64);
      if (s != nullptr)
        s->hang_up = events[i].events;
    }
  }
}

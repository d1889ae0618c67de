#include "supervisor/net/pair.h"

#include "supervisor/tracee/inject.h"
#include "supervisor/tracee/shared_pages.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  BUFFER_BYTES = 100 << 10, /* the same on any machine. The kernel doubles it */
  FILLER_BYTES = 60 << 10   /* a Unix socket is writable up to a quarter of its buffer */
};

static char filler[FILLER_BYTES];
static int hang_ups = -1; /* an epoll of our ends */

/* Returns 0, or -1 with errno. */
static int adopt(struct sock *s, const struct process *p, int fd)
{
  const int size = BUFFER_BYTES, copy = tracee_copy_fd(p, fd);
  struct epoll_event event = {.events = EPOLLONESHOT, .data.u64 = (uint64_t)s->id};
  struct stat file;
  if (copy < 0)
    return -1;
  if (hang_ups < 0)
    hang_ups = epoll_create1(EPOLL_CLOEXEC);
  (void)setsockopt(copy, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
  (void)setsockopt(s->ours, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
  const int result = fstat(copy, &file);
  (void)close(copy);
  if (result != 0)
    return -1;
  sock_set_inode(s, file.st_ino);
  return epoll_ctl(hang_ups, EPOLL_CTL_ADD, s->ours, &event);
}

long pair_open(struct thread *t, struct sock *s, long flags)
{
  int ends[2] = {0};
  const long at = shared_pages_lend_at(0, ends, sizeof ends);
  const long type = SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC));
  const long error = inject_call(t, SYS_socketpair, (long[6]){AF_UNIX, type, 0, at});
  if (error != 0 || tracee_peek(t, at, ends, sizeof ends) != 0)
    return error != 0 ? error : -EFAULT;
  s->ours = tracee_copy_fd(t->process, ends[1]);
  s->user = t->process->id;
  s->user_fd = ends[0];
  if (s->ours < 0 || adopt(s, t->process, ends[0]) != 0)
    node_fail(ENDING_ENGINE, "could not be given a socket: %s", strerror(errno));
  (void)inject_call(t, SYS_close, (long[6]){ends[1]});
  return ends[0];
}

/* A Unix socket has an error if its peer was closed with unread bytes. So we write one from the
 * program's end, if that is still where it was last used. */
static void raise_error(const struct sock *s)
{
  const struct process *p = node_process(s->user);
  const int copy = p != NULL && !p->has_ended ? tracee_copy_fd(p, s->user_fd) : -1;
  struct stat file;
  if (copy < 0)
    return;
  if (fstat(copy, &file) == 0 && S_ISSOCK(file.st_mode) && file.st_ino == s->inode)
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
  node.must_poll = 1;
}

int pair_take_error(struct sock *s, int copy)
{
  const int error = s->error;
  int raised;
  (void)getsockopt(copy, SOL_SOCKET, SO_ERROR, &raised, &(socklen_t){sizeof raised});
  s->error = 0;
  if (s->type == SOCK_IS_UDP && s->queue.first == NULL)
    pair_clear_readable(s, copy);
  return error;
}

void pair_set_readable(struct sock *s)
{
  if (!s->is_readable)
    (void)send(s->ours, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  s->is_readable = node.must_poll = 1;
}

void pair_clear_readable(struct sock *s, int copy)
{
  char marker;
  if (s->is_readable)
    (void)recv(copy, &marker, 1, MSG_DONTWAIT);
  s->is_readable = 0;
}

void pair_block_writes(int copy)
{
  (void)send(copy, filler, sizeof filler, MSG_DONTWAIT | MSG_NOSIGNAL);
}

void pair_allow_writes(const struct sock *s)
{
  (void)recv(s->ours, filler, sizeof filler, MSG_DONTWAIT);
  node.must_poll = 1;
}

void pair_look_for_hang_ups(void)
{
  struct epoll_event events[64];
  for (int count = COUNT(events); count == COUNT(events) && hang_ups >= 0;) {
    count = epoll_wait(hang_ups, events, COUNT(events), 0);
    for (int i = 0; i < count; i++) {
      struct sock *s = sock_with_id((int64_t)events[i].data.u64);
      if (s != NULL)
        s->hang_up = events[i].events;
    }
  }
}

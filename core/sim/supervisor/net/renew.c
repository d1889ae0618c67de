#include "sim/supervisor/net/renew.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

struct renewal {
  struct thread *thread;
  ino_t old_inode;
  long new_fd;
};

static int leads_to(const struct thread *t, int fd, const char *wanted)
{
  char path[64], target[64] = {};
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)t->tid, fd);
  return readlink(path, target, sizeof target - 1) > 0 && strcmp(target, wanted) == 0;
}

static int replace_descriptor(int fd, void *ctx)
{
  const struct renewal *r = ctx;
  char old[64];
  (void)snprintf(old, sizeof old, "socket:[%lu]", r->old_inode);
  if (leads_to(r->thread, fd, old)) {
    const long closes = inject_call(r->thread, SYS_fcntl, (long[6]){fd, F_GETFD}) & FD_CLOEXEC;
    (void)inject_call(r->thread, SYS_dup3, (long[6]){r->new_fd, fd, closes ? O_CLOEXEC : 0});
  }
  return 0;
}

/* Adds the new socket to an epoll that lists the old socket. The old entry still exists, since our
 * copy keeps the old socket open. */
static int register_again(int epoll, void *ctx)
{
  const struct renewal *r = ctx;
  char line[256];
  (void)snprintf(line, sizeof line, "/proc/%d/fdinfo/%d", (int)r->thread->tid, epoll);
  FILE *entries =
    leads_to(r->thread, epoll, "anon_inode:[eventpoll]") ? fopen(line, "re") : nullptr;
  if (entries == nullptr)
    return 0;
  while (fgets(line, sizeof line, entries) != nullptr) {
    if (tracee_number(line, " ino:", 16) != r->old_inode)
      continue;
    const struct epoll_event event = {.events = (uint32_t)tracee_number(line, "events:", 16),
                                      .data.u64 = tracee_number(line, "data:", 16)};
    const long fd = (long)tracee_number(line, "tfd:", 10);
    const long event_at = shared_pages_lend_at(0, &event, sizeof event);
    (void)inject_call(r->thread, SYS_epoll_ctl, (long[6]){epoll, EPOLL_CTL_ADD, fd, event_at});
  }
  (void)fclose(entries);
  return 0;
}

void renew_socket(struct thread *t, const struct sock *old, const struct descriptor *d)
{
  struct sock *s = sock_add(SOCK_IS_TCP);
  s->options = old->options;
  s->ip = s->bound_ip = old->bound_ip;
  s->port = s->bound_port = old->bound_port;
  const long flags = fcntl(d->copy, F_GETFL) & O_NONBLOCK ? SOCK_NONBLOCK : 0;
  struct renewal r = {t, old->inode, pair_open(t, s, flags)};
  if (r.new_fd < 0) {
    connection_end(s, 0);
    return;
  }
  s->user_fd = d->fd;
  (void)tracee_visit_fds(t->process, replace_descriptor, &r);
  (void)tracee_visit_fds(t->process, register_again, &r);
  (void)inject_call(t, SYS_close, (long[6]){r.new_fd});
}

#include "sim/supervisor/calls/stand_in.h"

#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

long stand_in_open(struct stand_in *s, struct thread *t, long flags)
{
  if ((int)flags & ~(O_CLOEXEC | O_NONBLOCK))
    return -EINVAL;
  const long fd = inject_call(t, SYS_eventfd2, (long[6]){0, flags});
  if (fd >= 0)
    *s = (struct stand_in){tracee_copy_fd(t->process, (int)fd), t->process, (int)fd};
  return fd;
}

void stand_in_close(const struct stand_in *s)
{
  (void)close(s->copy);
}

/* On a kernel without kcmp, we can only compare the process and the descriptor's number. */
bool stand_in_is(const struct stand_in *s, const struct process *p, int fd)
{
  const int is_same = p->has_ended ? 0 : tracee_is_same_file(getpid(), s->copy, p->pid, fd);
  return is_same >= 0 ? is_same == 1 : p == s->process && fd == s->fd;
}

struct search {
  struct stand_in *wanted;
  const struct process *in;
};

static int look_at(int fd, void *ctx)
{
  const struct search *s = ctx;
  if (!stand_in_is(s->wanted, s->in, fd))
    return 0;
  s->wanted->process = s->in;
  s->wanted->fd = fd;
  return 1;
}

bool stand_in_is_closed(struct stand_in *s)
{
  if (stand_in_is(s, s->process, s->fd))
    return false;
  for (const struct process *p = node.processes; p != nullptr; p = p->next)
    if (!p->has_ended && tracee_visit_fds(p, look_at, &(struct search){s, p}))
      return false;
  return true;
}

void stand_in_add(const struct stand_in *s, int64_t count)
{
  (void)!write(s->copy, &count, sizeof count);
  node.must_poll = true;
}

bool stand_in_is_ready(const struct stand_in *s)
{
  struct pollfd ready = {.fd = s->copy, .events = POLLIN};
  while (poll(&ready, 1, 0) < 0 && errno == EINTR) {
  }
  return ready.revents != 0;
}

void stand_in_clear(const struct stand_in *s)
{
  int64_t count;
  if (stand_in_is_ready(s))
    (void)!read(s->copy, &count, sizeof count);
}

#include "sim/supervisor/scheduler/descriptors.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

struct pollfd *descriptors_watched(const struct thread *t)
{
  return (struct pollfd *)(void *)t->watched.data;
}

static size_t watched_count(const struct thread *t)
{
  return t->watched.length / sizeof(struct pollfd);
}

int descriptors_watch(struct thread *t, int fd, int events)
{
  const struct pollfd copy = {fd < 0 ? -1 : tracee_copy_fd(t->process, fd), (short)events, 0};
  if (copy.fd < 0 && fd >= 0 && errno != EBADF)
    node_fail(ENDING_ENGINE, "could not be traced: pidfd_getfd: %s", strerror(errno));
  memcpy(node_extend(&t->watched, sizeof copy), &copy, sizeof copy);
  return copy.fd;
}

struct descriptor descriptors_find(struct thread *t, int fd, int events)
{
  struct descriptor d = {.fd = fd, .copy = descriptors_watch(t, fd, events)};
  if (d.copy >= 0)
    (void)fstat(d.copy, &d.file);
  return d;
}

int descriptors_ready(struct thread *t)
{
  int count;
  do
    count = poll(descriptors_watched(t), watched_count(t), 0);
  while (count < 0 && errno == EINTR);
  return count;
}

void descriptors_await_change(struct thread *t)
{
  t->tried_at = node.resumes;
}

void descriptors_note_change(void)
{
  node.resumes++;
  node.must_poll = true;
}

int descriptors_unblock(int copy)
{
  const int flags = fcntl(copy, F_GETFL);
  if (!(flags & O_NONBLOCK))
    (void)fcntl(copy, F_SETFL, flags | O_NONBLOCK);
  return flags;
}

void descriptors_restore(int copy, int flags)
{
  if (!(flags & O_NONBLOCK))
    (void)fcntl(copy, F_SETFL, flags);
}

void descriptors_forget(struct thread *t)
{
  for (size_t i = 0; i < watched_count(t); i++)
    if (descriptors_watched(t)[i].fd >= 0)
      (void)close(descriptors_watched(t)[i].fd);
  t->watched.length = 0;
  t->tried_at = 0;
}

void descriptors_wake(void)
{
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->is_parked && t->tried_at != 0)
      t->is_parked = t->tried_at == node.resumes;
    else if (t->is_parked && watched_count(t) > 0)
      t->is_parked = descriptors_ready(t) <= 0;
  }
}

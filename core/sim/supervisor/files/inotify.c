/* The calls of inotify. watches.h has the events. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/syscall.h>

long call_inotify_init(struct thread *t)
{
  const int flags = (int)t->args[0];
  int ends[2] = {};
  if (flags & ~(IN_NONBLOCK | IN_CLOEXEC))
    return -EINVAL;
  const long at = shared_pages_lend_at(0, ends, sizeof ends);
  const long error = inject_call(t, SYS_pipe2, (long[6]){at, flags});
  if (error != 0 || tracee_peek(t, at, ends, sizeof ends) != 0)
    return error != 0 ? error : -EFAULT;
  const int ours = tracee_copy_fd(t->process, ends[1]);
  if (ours < 0)
    node_fail(ENDING_ENGINE, "has more than this machine allows of open files");
  watches_open(ours);
  (void)inject_call(t, SYS_close, (long[6]){ends[1]});
  return ends[0];
}

/* Finds the watcher in the first argument. Returns 0, or -errno. */
static int find(struct thread *t, struct watcher **w)
{
  const struct descriptor d = descriptors_find(t, (int)t->args[0], 0);
  *w = watches_find(&d.file);
  if (d.copy < 0)
    return -EBADF;
  return *w != nullptr ? 0 : -EINVAL;
}

long call_inotify_add_watch(struct thread *t)
{
  const long path_at = t->args[1];
  const uint32_t mask = (uint32_t)t->args[2];
  struct watcher *w;
  struct place p;
  if (mask == 0 || (mask & IN_MASK_ADD && mask & IN_MASK_CREATE))
    return -EINVAL;
  int error = find(t, &w);
  if (error == 0)
    error = place_need(t, AT_FDCWD, path_at, mask & IN_DONT_FOLLOW ? AT_SYMLINK_NOFOLLOW : 0, &p);
  if (error != 0)
    return error;
  return mask & IN_ONLYDIR && !S_ISDIR(p.mode) ? -ENOTDIR : watches_add(w, p.path, mask);
}

long call_inotify_rm_watch(struct thread *t)
{
  struct watcher *w;
  const int error = find(t, &w);
  return error != 0 ? error : watches_remove(w, (int)t->args[1]);
}

/* A read gets only whole events. */
long inotify_read(struct thread *t, const struct transfer *x, const struct descriptor *d,
                  struct watcher *w)
{
  const struct slice events = watches_events(w);
  size_t count = 0;
  if (events.length == 0)
    return streams_await_input(t, d->copy, x->flags);
  for (struct inotify_event e; count < events.length; count += sizeof e + e.len) {
    memcpy(&e, events.data + count, sizeof e);
    if (count + sizeof e + e.len > x->buffers.total)
      break;
  }
  if (count == 0)
    return -EINVAL;
  if (buffers_scatter(t, &x->buffers, (struct slice){events.data, count}) != 0)
    return -EFAULT;
  watches_consume(w, count, d->copy);
  t->spins = 0;
  return (long)count;
}

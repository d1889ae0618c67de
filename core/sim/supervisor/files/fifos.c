#include "sim/supervisor/files/fifos.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/handles.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/shared_pages.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct fifo {
  struct fifo *next;
  struct content *content;
  int handle;
  struct stat real;
} *fifos;

static void release(struct fifo **at)
{
  struct fifo *f = *at;
  *at = f->next;
  (void)close(f->handle);
  free(f);
}

void fifos_reset(void)
{
  while (fifos != nullptr)
    release(&fifos);
}

struct content *fifos_content_of(const struct stat *file)
{
  for (const struct fifo *f = fifos; f != nullptr; f = f->next)
    if (f->real.st_ino == file->st_ino && f->real.st_dev == file->st_dev)
      return f->content;
  return nullptr;
}

/* Returns the handle of the real FIFO behind `c`, or -errno. It creates that FIFO if necessary.
 * While searching, it frees FIFOs that no longer have a name. */
static int handle_of(struct content *c)
{
  for (struct fifo **at = &fifos; *at != nullptr;) {
    if ((*at)->content == c)
      return (*at)->handle;
    if ((*at)->content->links == 0)
      release(at);
    else
      at = &(*at)->next;
  }
  const int handle = handles_make_fifo();
  if (handle < 0)
    return handle;
  struct fifo *f = node_need(malloc(sizeof *f));
  *f = (struct fifo){.next = fifos, .content = c, .handle = handle};
  (void)fstat(handle, &f->real);
  fifos = f;
  return handle;
}

/* Opens a FIFO in the program without blocking. Returns the program's descriptor, or -errno. */
static long open_at_once(struct thread *t, struct content *c, int flags)
{
  char path[64];
  const int handle = handle_of(c);
  if (handle < 0)
    return handle;
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)getpid(), handle);
  flags = O_NONBLOCK | (flags & (O_ACCMODE | O_APPEND | O_CLOEXEC));
  const long fd = inject_call(t, SYS_openat, (long[6]){AT_FDCWD, shared_pages_lend(path), flags});
  if (fd >= 0)
    descriptors_note_change();
  return fd;
}

/* Returns whether an empty pipe has a writer. Without a writer, tee reports the end of the file.
 * Unlike read, tee consumes no data. */
static bool has_writer(int copy)
{
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0)
    node_fail(ENDING_ENGINE, "has more than this machine allows of open files");
  const ssize_t n = tee(copy, ends[1], 1, SPLICE_F_NONBLOCK);
  (void)close(ends[0]);
  (void)close(ends[1]);
  return n != 0;
}

static long wait_for_other_end(struct thread *t, struct content *c, long fd)
{
  const long result = wait_or(t, 0, CALL_RESTART);
  descriptors_await_change(t);
  if (result == CALL_PARK) {
    t->fifo = c;
    t->fifo_fd = fd;
  } else if (fd >= 0) {
    (void)inject_call(t, SYS_close, (long[6]){fd});
  }
  return result;
}

/* A reader keeps its descriptor open while it waits, so that a writer's open succeeds. */
long fifos_open(struct thread *t, struct content *c, int flags)
{
  const long fd = t->fifo != nullptr && t->fifo_fd >= 0 ? t->fifo_fd : open_at_once(t, c, flags);
  t->fifo = nullptr;
  if (flags & O_NONBLOCK || (fd < 0 && fd != -ENXIO))
    return fd;
  if (fd == -ENXIO)
    return wait_for_other_end(t, c, fd);
  const int copy = descriptors_watch(t, (int)fd, POLLIN);
  if ((flags & O_ACCMODE) == O_RDONLY && descriptors_ready(t) <= 0 && !has_writer(copy))
    return wait_for_other_end(t, c, fd);
  descriptors_restore(copy, flags & O_APPEND);
  return fd;
}

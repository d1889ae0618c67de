#include "sim/supervisor/files/reopen.h"

#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/shared_pages.h"
#include "sim/supervisor/tracee/tracee.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static int maps_shared(const struct mapping *m, void *path)
{
  return m->is_shared && strcmp(m->path, *(const char **)path) == 0;
}

void reopen_later(const char *path, const struct stat *real, struct content *c)
{
  c->original_device = real->st_dev;
  c->original_inode = real->st_ino;
  for (struct process *p = node.processes; p != nullptr; p = p->next) {
    p->has_stale_files = true;
    if (!p->has_ended && tracee_visit_mappings(p, maps_shared, &path))
      (void)notes_refuse(0, "changed the real file %s while it had it open with mmap", path);
  }
}

struct stale {
  int fd;
  struct content *copy;
  int twin; /* an earlier descriptor of the same open file, which shares its position; or -1 */
};

struct search {
  const struct thread *thread;
  struct bytes found; /* of struct stale */
};

static int look_at(int fd, void *ctx)
{
  struct search *s = ctx;
  const pid_t pid = s->thread->process->pid;
  char path[64];
  struct stat file;
  (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)pid, fd);
  struct stale new = {fd, stat(path, &file) == 0 ? tree_copy_of(&file) : nullptr, -1};
  if (new.copy == nullptr)
    return 0;
  const struct stale *earlier = (const void *)s->found.data;
  for (size_t i = 0; i < s->found.length / sizeof new; i++)
    if (tracee_is_same_file(pid, earlier[i].fd, pid, fd) > 0)
      new.twin = earlier[i].fd;
  memcpy(node_extend(&s->found, sizeof new), &new, sizeof new);
  return 0;
}

static void replace(struct thread *t, const struct stale *s)
{
  char path[64], facts[TRACEE_FACT_BYTES];
  (void)snprintf(path, sizeof path, "fdinfo/%d", s->fd);
  const long flags = (long)tracee_number(tracee_fact(t, path, facts), "\nflags:", 8);
  const long position = (long)tracee_number(facts, "pos:", 10);
  long fd = s->twin;
  if (s->twin < 0) {
    (void)snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)getpid(), s->copy->fd);
    fd = inject_call(t, SYS_openat,
                     (long[6]){AT_FDCWD, shared_pages_lend(path), flags & (O_NONBLOCK | O_PATH)});
    if (fd < 0)
      return;
    (void)inject_call(t, SYS_lseek, (long[6]){fd, S_ISDIR(s->copy->mode) ? 0 : position, SEEK_SET});
  }
  (void)inject_call(t, SYS_dup3, (long[6]){fd, s->fd, flags & O_CLOEXEC});
  if (s->twin < 0)
    (void)inject_call(t, SYS_close, (long[6]){fd});
}

void reopen_stale_files(struct thread *t)
{
  static struct search s;
  if (!t->process->has_stale_files)
    return;
  t->process->has_stale_files = false;
  s.thread = t;
  s.found.length = 0;
  (void)tracee_visit_fds(t->process, look_at, &s);
  const struct stale *all = (const void *)s.found.data;
  for (size_t i = 0; i < s.found.length / sizeof *all; i++)
    replace(t, &all[i]);
  inject_rewind(t);
}

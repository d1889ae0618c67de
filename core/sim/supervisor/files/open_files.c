#include "sim/supervisor/files/open_files.h"

#include "sim/supervisor/tracee/tracee.h"

#include <fcntl.h>
#include <unistd.h>

/* The error bits are kept in the open file itself, so that dup and fork share them. We encode them
 * in its signal number for asynchronous I/O (F_SETSIG), since a regular file never sends that
 * signal. */
enum { ERRORS = VOLUME_FILE_ERROR | VOLUME_DISK_ERROR, SIGNAL_BASE = 60 };

unsigned open_files_errors(int copy)
{
  const int number = fcntl(copy, F_GETSIG);
  return (number & ~ERRORS) == SIGNAL_BASE ? (unsigned)number & ERRORS : 0;
}

void open_files_set_errors(int copy, unsigned errors)
{
  if (errors != open_files_errors(copy))
    (void)fcntl(copy, F_SETSIG, errors != 0 ? SIGNAL_BASE | errors : 0);
}

struct search {
  const struct process *process;
  void (*visit)(struct search *s, int copy, struct content *own);
  const struct volume_file *file;
  unsigned error;
  struct map open; /* contents, by their inodes */
};

static int visit_fd(int fd, void *ctx)
{
  struct search *s = ctx;
  struct stat file;
  const int copy = tracee_copy_fd(s->process, fd);
  if (copy < 0)
    return 0;
  if (fstat(copy, &file) == 0 && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode)))
    s->visit(s, copy, tree_content_of(&file));
  (void)close(copy);
  return 0;
}

static void visit_all(struct search *s)
{
  for (s->process = node.processes; s->process != nullptr; s->process = s->process->next)
    if (!s->process->has_ended)
      (void)tracee_visit_fds(s->process, visit_fd, s);
}

static void flag(struct search *s, int copy, struct content *own)
{
  if (s->file == nullptr || (own != nullptr && &own->file == s->file))
    open_files_set_errors(copy, open_files_errors(copy) | s->error);
}

void open_files_flag(struct volume_file *f, unsigned error)
{
  visit_all(&(struct search){.visit = flag, .file = f, .error = error});
}

static void collect(struct search *s, int copy, struct content *own)
{
  (void)copy;
  if (own != nullptr)
    tree_need(map_set(&s->open, own->inode, own));
}

static bool may_be_freed(const struct content *c)
{
  return c->links == 0 && !c->file.is_freed;
}

void open_files_free_removed(void)
{
  struct search s = {.visit = collect};
  struct content *c = tree_contents();
  while (c != nullptr && !may_be_freed(c))
    c = c->next;
  if (c != nullptr)
    visit_all(&s);
  for (; c != nullptr; c = c->next)
    if (may_be_freed(c) && map_get(&s.open, c->inode) == nullptr)
      volume_free_blocks(&tree_volume, &c->file);
  map_free(&s.open);
}

#include "sim/supervisor/files/touched.h"

#include "base/hash.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/tracee.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

enum {
  BLOCK_BYTES = 512,
  SMALL_FILE_BYTES = 64 << 10, /* reading it is quicker than reading the page tables */
  MAX_VIEWS = 16,
  ENTRIES = 1024 /* of pagemap, in one read */
};

static const uint64_t IS_PRESENT_OR_MOVING = UINT64_C(3) << 62;

/* A shared mapping of the file. It has no padding, so that it can be hashed. */
struct view {
  int64_t pid, start, end, offset;
};

struct views {
  const struct content *content;
  pid_t pid; /* of the process that we look at */
  size_t count;
  struct view all[MAX_VIEWS];
};

/* Adds a mapping to the views if it is a shared mapping of the file. Returns -1 if there are too
 * many views, and otherwise 0. */
static int add_view(const struct mapping *m, void *ctx)
{
  struct views *v = ctx;
  if (!m->is_shared ||
      tree_content_of(&(struct stat){.st_dev = m->device, .st_ino = m->inode}) != v->content)
    return 0;
  if (v->count == MAX_VIEWS)
    return -1;
  v->all[v->count++] = (struct view){v->pid, m->start, m->end, (int64_t)m->offset};
  return 0;
}

/* Finds the mappings, and returns a hash that changes whenever page tables may have lost entries.
 * The hash includes node.next_id, since a child may have started and ended meanwhile. Returns 0 if
 * there are too many mappings. */
static uint64_t find_views(struct views *v)
{
  struct sysinfo machine = {};
  for (const struct process *p = node.processes; p != nullptr; p = p->next) {
    v->pid = p->pid;
    if (!p->has_ended && tracee_visit_mappings(p, add_view, v) != 0)
      return 0;
  }
  (void)sysinfo(&machine);
  return hash_bytes(v->all, v->count * sizeof *v->all,
                    (uint64_t)machine.freeswap << 24 ^ (uint64_t)node.next_id);
}

/* Visits the pages from `at` to `end` that are in the page table of a view. Returns their number,
 * or -1. */
static long visit_entered(int pagemap, const struct view *view, struct content *c, off_t at,
                          off_t end, void (*visit)(struct content *, off_t, off_t))
{
  const off_t page = tracee_page_bytes();
  uint64_t entries[ENTRIES];
  long found = 0;
  while (at < end) {
    const off_t left = (end - at + page - 1) / page;
    const size_t count = left < ENTRIES ? (size_t)left : ENTRIES, size = count * sizeof *entries;
    const off_t first = (view->start + at - view->offset) / page;
    if (pread(pagemap, entries, size, first * (off_t)sizeof *entries) != (ssize_t)size)
      return -1;
    for (size_t i = 0; i < count; i++, at += page)
      if (entries[i] & IS_PRESENT_OR_MOVING) {
        visit(c, at, at + page);
        found++;
      }
  }
  return found;
}

/* Calls visit_entered for a whole view, but skips the file's holes. A file may end with a huge
 * hole, and a touched page is never a hole. */
static long visit_view(const struct view *view, struct content *c,
                       void (*visit)(struct content *, off_t, off_t))
{
  char path[32];
  (void)snprintf(path, sizeof path, "/proc/%d/pagemap", (int)view->pid);
  const int pagemap = open(path, O_RDONLY | O_CLOEXEC);
  if (pagemap < 0)
    return -1;
  const off_t last = view->offset + view->end - view->start;
  long found = 0;
  for (off_t at = view->offset;
       found >= 0 && (at = lseek(c->fd, at, SEEK_DATA)) >= 0 && at < last;) {
    const off_t hole = lseek(c->fd, at, SEEK_HOLE), end = hole < last ? hole : last;
    const long more = end > at ? visit_entered(pagemap, view, c, at, end, visit) : -1;
    found = more < 0 ? -1 : found + more;
    at = end;
  }
  (void)close(pagemap);
  return found;
}

static void advise(struct thread *t, const struct view *view, int advice)
{
  (void)inject_call(t, SYS_madvise, (long[6]){view->start, view->end - view->start, advice});
}

void touched_visit(struct thread *t, struct content *c,
                   void (*visit)(struct content *c, off_t at, off_t end))
{
  static bool does_pagemap_work; /* a sandbox may fill it with zeroes */
  struct stat file;
  struct views v = {.content = c};
  const bool is_large = fstat(c->fd, &file) == 0 && file.st_blocks * BLOCK_BYTES > SMALL_FILE_BYTES;
  const uint64_t layout = is_large ? find_views(&v) : 0;
  const bool is_same = layout != 0 && layout == c->layout;
  bool is_complete = is_same;
  for (size_t i = 0; i < v.count; i++) {
    const long found = visit_view(&v.all[i], c, visit);
    does_pagemap_work |= found > 0;
    is_complete &= found >= 0 && does_pagemap_work;
    if (v.all[i].pid != t->process->pid)
      continue; /* we cannot clear another process's entries, so we will visit them again */
    if (!is_same)
      advise(t, &v.all[i], MADV_NOHUGEPAGE); /* making a huge page removes entries */
    advise(t, &v.all[i], MADV_DONTNEED);
  }
  if (!is_complete)
    visit(c, 0, INT64_MAX);
  c->layout = layout;
}

void touched_forget(struct content *c)
{
  c->layout = 0;
}

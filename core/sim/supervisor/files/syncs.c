/* Calls that wait for the disk. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/mapped.h"
#include "sim/supervisor/files/open_files.h"
#include "sim/supervisor/files/rules.h"
#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/syscall.h>

static int64_t sync_ns;

static bool is_of_disk(const struct volume_sync *s)
{
  return s->scope == VOLUME_DISK || s->scope == VOLUME_SILENT;
}

/* Looks up the outcome of the thread's sync, and sets `path` to the file that decides it. A sync of
 * the whole disk is subject to the rules of each file that it writes, and only those rules can make
 * it fail. */
static enum disk_outcome look_up(const struct thread *t, const char **path)
{
  const struct volume_sync *s = &t->sync.request;
  *path = rules_path_of(t->sync.content);
  enum disk_outcome outcome = rules_look_up(*path, DISK_SYNC);
  if (outcome == DISK_FAILS && (is_of_disk(s) || !volume_must_write(&tree_volume, s, s->file)))
    outcome = DISK_WORKS;
  if (!is_of_disk(s) || !rules_exist())
    return outcome;
  for (const struct content *c = tree_contents(); c != nullptr; c = c->next) {
    const char *own = volume_must_write(&tree_volume, s, &c->file) ? rules_path_of(c) : nullptr;
    if (own != nullptr && rules_look_up(own, DISK_SYNC) > outcome) {
      outcome = rules_look_up(own, DISK_SYNC);
      *path = own;
    }
  }
  return outcome;
}

void syncs_begin_turn(const struct turn_head *head)
{
  const char *path;
  sync_ns = head->sync_ns;
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->sync.is_waiting && t->deadline == NEVER && look_up(t, &path) != DISK_HANGS)
      t->deadline = head->now_ns + sync_ns;
  }
}

/* Completes the thread's sync, and returns the result of its call. */
static long end(struct thread *t, bool has_failed)
{
  const int copy = tree_volume.failures > 0 ? descriptors_watch(t, t->sync.fd, 0) : -1;
  unsigned errors = copy >= 0 ? open_files_errors(copy) : 0;
  const int result = volume_end_sync(&tree_volume, &t->sync.request, &errors);
  if (copy >= 0)
    open_files_set_errors(copy, errors);
  t->sync.is_waiting = false;
  rules_trace(
    t->sync.content,
    (struct disk_step){.call = "synced", .outcome = result == 0 ? DISK_WORKS : DISK_FAILS});
  if (result != 0 && !has_failed) /* this sync reports an earlier failure */
    rules_report(rules_path_of(t->sync.content), DISK_SYNC, DISK_FAILS);
  return result == 0 ? (long)t->moved : -EIO;
}

/* No signal interrupts the wait. */
long syncs_await(struct thread *t)
{
  return node.clock->now < t->deadline ? CALL_PARK : end(t, false);
}

static long fail(struct thread *t)
{
  struct volume_sync *s = &t->sync.request;
  if (!is_of_disk(s))
    volume_fail_sync(&tree_volume, s, s->file);
  for (struct content *c = is_of_disk(s) ? tree_contents() : nullptr; c != nullptr; c = c->next)
    if (volume_must_write(&tree_volume, s, &c->file) &&
        rules_look_up(rules_path_of(c), DISK_SYNC) == DISK_FAILS)
      volume_fail_sync(&tree_volume, s, &c->file);
  return end(t, true);
}

/* Begins a sync. `own` is NULL for the whole disk, and for a real file or folder. `fd` is -1 if the
 * call has no descriptor. */
static long begin(struct thread *t, int fd, struct content *own, struct volume_sync request)
{
  const char *path;
  notes_add(TURN_NOTE_SYNC, "");
  if (own != nullptr)
    mapped_compare_touched(t, own);
  for (struct content *c = is_of_disk(&request) ? tree_contents() : nullptr; c != nullptr;
       c = c->next)
    mapped_compare_touched(t, c);
  volume_begin_sync(&tree_volume, &request);
  t->sync = (struct disk_wait){.is_waiting = true, .fd = fd, .content = own, .request = request};
  const enum disk_outcome outcome = look_up(t, &path);
  rules_report(path, DISK_SYNC, outcome);
  rules_trace(own, (struct disk_step){.call = "sync"});
  if (outcome == DISK_FAILS)
    return fail(t);
  t->deadline = outcome == DISK_HANGS ? NEVER : node.clock->now + sync_ns;
  return outcome == DISK_WATCHED ? CALL_PARK : syncs_await(t);
}

static long begin_disk(struct thread *t, int fd, enum volume_scope scope)
{
  return begin(t, fd, nullptr, (struct volume_sync){.scope = scope, .end = INT64_MAX});
}

long syncs_begin_range(struct thread *t, int fd, struct content *own, struct volume_sync range)
{
  range.file = &own->file;
  return begin(t, fd, own, range);
}

long syncs_begin(struct thread *t, const struct descriptor *d, bool is_data_only)
{
  static struct volume_file unchanged; /* stands for a real file */
  if (!S_ISREG(d->file.st_mode) && !S_ISDIR(d->file.st_mode))
    return -EINVAL;
  struct content *own = tree_content_of(&d->file);
  if (S_ISDIR(own != nullptr ? own->mode : d->file.st_mode))
    return begin(t, d->fd, own, (struct volume_sync){.scope = VOLUME_FOLDER});
  return begin(t, d->fd, own,
               (struct volume_sync){.scope = is_data_only ? VOLUME_DATA : VOLUME_FILE,
                                    .file = own != nullptr ? &own->file : &unchanged,
                                    .end = INT64_MAX});
}

long call_sync(struct thread *t)
{
  if (t->sync.is_waiting)
    return syncs_await(t);
  if (t->number == SYS_sync)
    return begin_disk(t, -1, VOLUME_SILENT);
  const struct descriptor d = descriptors_find(t, (int)t->args[0], 0);
  if (d.copy < 0)
    return -EBADF;
  if (t->number == SYS_syncfs)
    return begin_disk(t, d.fd, VOLUME_DISK);
  return syncs_begin(t, &d, t->number == SYS_fdatasync);
}

/* --- mappings ----------------------------------------------------------- */

struct search {
  long start, end; /* addresses */
  struct content *found;
  int count;         /* of different files */
  off_t first, last; /* the range of the file that they map */
};

static int find_mapped(const struct mapping *m, void *ctx)
{
  struct search *s = ctx;
  struct content *own = tree_content_of(&(struct stat){.st_dev = m->device, .st_ino = m->inode});
  if (own != nullptr && m->is_shared && m->start < s->end && m->end > s->start) {
    const off_t first = (off_t)m->offset + (s->start > m->start ? s->start - m->start : 0);
    const off_t last = (off_t)m->offset + (s->end < m->end ? s->end : m->end) - m->start;
    s->first = first < s->first ? first : s->first;
    s->last = last > s->last ? last : s->last;
    s->count += own != s->found;
    s->found = own;
  }
  return 0;
}

/* A range that maps several files syncs all files. */
long call_msync(struct thread *t)
{
  if (t->sync.is_waiting)
    return syncs_await(t);
  const long error = t->args[2] & MS_SYNC ? inject_call(t, SYS_msync, t->args) : CALL_KERNEL;
  if (error != 0 || t->args[1] == 0)
    return error;
  const long page = tracee_page_bytes(), length = (t->args[1] + page - 1) / page * page;
  struct search s = {.start = t->args[0], .end = t->args[0] + length, .first = INT64_MAX};
  (void)tracee_visit_mappings(t->process, find_mapped, &s);
  if (s.count != 1)
    return s.count == 0 ? 0 : begin_disk(t, -1, VOLUME_DISK);
  return syncs_begin_range(
    t, -1, s.found, (struct volume_sync){.scope = VOLUME_DATA, .at = s.first, .end = s.last});
}

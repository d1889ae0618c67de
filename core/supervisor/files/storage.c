/* Calls that change the bytes of the node's own files, or sync them. */
#include "supervisor/files/files.h"

#include "supervisor/files/place.h"
#include "supervisor/files/touched.h"
#include "supervisor/files/unsynced.h"
#include "supervisor/files/usage.h"
#include "supervisor/files/watches.h"
#include "supervisor/scheduler/descriptors.h"
#include "supervisor/tracee/inject.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { MAX_FILE_BYTES = 1 << 30, BLOCK_BYTES = 512 }; /* holes do not count */

/* Returns the own file behind our copy of a descriptor, if that may write; or else NULL. */
static struct content *writable(int copy, struct stat *file)
{
  if (fstat(copy, file) != 0 || (fcntl(copy, F_GETFL) & O_ACCMODE) == O_RDONLY)
    return NULL;
  return tree_content_of(file);
}

static void note_change(struct content *own)
{
  tree_touch(own);
  watches_note_content(own, IN_MODIFY);
}

/* --- faults ------------------------------------------------------------- */

static struct disk_rules rules;
static int64_t sync_ns;

void storage_begin_turn(const struct turn_head *head)
{
  const int is_released =
    rules.outcomes[DISK_SYNC] == DISK_HANGS && head->disk.outcomes[DISK_SYNC] != DISK_HANGS;
  rules = head->disk;
  sync_ns = head->sync_ns;
  for (int i = 0; is_released && i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if (t->sync_mark != 0 && t->deadline == NEVER)
      t->deadline = head->now_ns + sync_ns;
  }
}

enum disk_outcome storage_begin_call(const struct content *c, enum disk_call call)
{
  const enum disk_outcome outcome = (enum disk_outcome)rules.outcomes[call];
  if (outcome == DISK_WORKS)
    return outcome;
  const char *path = c != NULL ? tree_path_of(c) : NULL;
  if (path != NULL && tree_is_within(path, "/dev/shm"))
    return DISK_WORKS;
  notes_add(TURN_NOTE_DISK, (char[]){(char)('0' + call), (char)('0' + outcome), '\0'});
  node.must_end_turn |= outcome == DISK_WATCHED;
  return outcome;
}

/* Returns 0, or -errno. */
static int begin_write(const struct content *c, int grows)
{
  const enum disk_outcome outcome = storage_begin_call(c, grows ? DISK_APPEND : DISK_OVERWRITE);
  if (outcome == DISK_FULL)
    return -ENOSPC;
  return outcome == DISK_FAILS ? -EIO : 0;
}

/* The syncs of that file that are under way fail too, since their writes are gone. */
static long fail_sync(struct content *c)
{
  unsynced_discard(c);
  for (int i = 0; i < node.thread_count; i++)
    if (node.threads[i]->sync_mark != 0 && node.threads[i]->synced == c)
      node.threads[i]->moved = (size_t)-EIO;
  return -EIO;
}

/* --- syncs -------------------------------------------------------------- */

/* No signal interrupts the wait. */
long storage_await_sync(struct thread *t)
{
  if (node.clock->now < t->deadline)
    return CALL_PARK;
  unsynced_end_sync(t);
  return (long)t->moved;
}

static long begin_range_sync(struct thread *t, struct content *c, off_t at, off_t end)
{
  notes_add(TURN_NOTE_SYNC, "");
  const int is_spared =
    c == NULL && rules.outcomes[DISK_SYNC] == DISK_FAILS; /* sync has no errors */
  const enum disk_outcome outcome = is_spared ? DISK_WORKS : storage_begin_call(c, DISK_SYNC);
  if (outcome == DISK_FAILS)
    return fail_sync(c);
  if (c != NULL)
    c->is_synced = 1;
  unsynced_begin_sync(t, c, at, end);
  t->deadline = outcome == DISK_HANGS ? NEVER : node.clock->now + sync_ns;
  return outcome == DISK_WATCHED ? CALL_PARK : storage_await_sync(t);
}

/* Syncs a file, or with NULL all files. */
static long begin_sync(struct thread *t, struct content *c)
{
  return begin_range_sync(t, c, 0, INT64_MAX);
}

/* A real file or folder has no changes, but its sync also makes names durable. */
long storage_sync(struct thread *t, const struct descriptor *d)
{
  static struct content unchanged = {.fd = -1, .image = -1};
  if (!S_ISREG(d->file.st_mode) && !S_ISDIR(d->file.st_mode))
    return -EINVAL;
  struct content *own = tree_content_of(&d->file);
  return begin_sync(t, own != NULL ? own : &unchanged);
}

long call_sync(struct thread *t)
{
  if (t->sync_mark != 0)
    return storage_await_sync(t);
  if (t->number == SYS_sync)
    return begin_sync(t, NULL);
  const struct descriptor d = descriptors_find(t, (int)t->args[0], 0);
  if (d.copy < 0)
    return -EBADF;
  return t->number == SYS_syncfs ? begin_sync(t, NULL) : storage_sync(t, &d);
}

/* --- mappings ----------------------------------------------------------- */

/* The filter stops only for a shared mapping. We do not see mprotect, so a mapping counts as written
 * if its descriptor may write. */
long call_map(struct thread *t)
{
  struct stat file;
  const int copy = t->args[3] & MAP_ANONYMOUS ? -1 : descriptors_watch(t, (int)t->args[4], 0);
  struct content *own = copy >= 0 && fstat(copy, &file) == 0 ? tree_content_of(&file) : NULL;
  if (own == NULL)
    return CALL_KERNEL;
  usage_note_read(own);
  if (writable(copy, &file) != NULL) {
    usage_note_write(own);
    unsynced_map(own);
  }
  return CALL_KERNEL;
}

/* The filter stops only for advice that removes pages from the page tables. */
long call_madvise(struct thread *t)
{
  (void)t;
  for (struct content *c = tree_contents(); c != NULL; c = c->next)
    touched_forget(c);
  return CALL_KERNEL;
}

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
  if (own != NULL && m->is_shared && m->start < s->end && m->end > s->start) {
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
  if (t->sync_mark != 0)
    return storage_await_sync(t);
  const long error = t->args[2] & MS_SYNC ? inject_call(t, SYS_msync, t->args) : CALL_KERNEL;
  if (error != 0 || t->args[1] == 0)
    return error;
  struct search s = {.start = t->args[0], .end = t->args[0] + t->args[1], .first = INT64_MAX};
  (void)tracee_visit_mappings(t->process, find_mapped, &s);
  if (s.count == 1)
    return begin_range_sync(t, s.found, s.first, s.last);
  return s.count == 0 ? 0 : begin_sync(t, NULL);
}

/* --- writes ------------------------------------------------------------- */

static int prepare_write(struct content *own, const struct stat *file, off_t at, size_t count)
{
  if ((size_t)file->st_blocks * BLOCK_BYTES + count > MAX_FILE_BYTES)
    return notes_refuse(ENOSPC, "called write for more than %d GiB in one file",
                        MAX_FILE_BYTES >> 30);
  const int error = begin_write(own, at > file->st_size - (off_t)count);
  if (error != 0)
    return error;
  usage_note_write(own);
  unsynced_write(own, file->st_size, at, count);
  note_change(own);
  return 0;
}

int storage_prepare(int copy, off_t at, size_t count)
{
  struct stat file;
  struct content *own = writable(copy, &file);
  return own != NULL && count > 0 ? prepare_write(own, &file, at, count) : 0;
}

long storage_end_write(struct thread *t, int copy)
{
  struct stat file;
  struct content *own = fcntl(copy, F_GETFL) & O_DSYNC ? writable(copy, &file) : NULL;
  return own != NULL ? begin_sync(t, own) : (long)t->moved;
}

long storage_write(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  struct content *own = tree_content_of(&d->file);
  const int flags = fcntl(d->copy, F_GETFL);
  if (own == NULL || (flags & O_ACCMODE) == O_RDONLY || x->buffers.total == 0)
    return CALL_KERNEL;
  off_t at = x->offset;
  if (flags & O_APPEND || x->file_flags & RWF_APPEND)
    at = d->file.st_size;
  else if (at == TRANSFER_AT_POSITION)
    at = lseek(d->copy, 0, SEEK_CUR);
  const int error = prepare_write(own, &d->file, at, x->buffers.total);
  if (error != 0 || !(flags & O_DSYNC || x->file_flags & (RWF_DSYNC | RWF_SYNC)))
    return error != 0 ? error : CALL_KERNEL;
  const long written = transfer_complete(t, x, CALL_KERNEL);
  if (written < 0)
    return written;
  t->moved = (size_t)written;
  return begin_range_sync(t, own, at, at + written);
}

/* --- sizes -------------------------------------------------------------- */

int storage_resize(struct content *own, off_t size)
{
  if (size < 0)
    return -EINVAL;
  if (size == 0)
    usage_note_emptied(own);
  const off_t old_size = lseek(own->fd, 0, SEEK_END);
  if (size < old_size)
    (void)storage_begin_call(own, DISK_TRUNCATE);
  unsynced_resize(own, old_size, size);
  note_change(own);
  return ftruncate(own->fd, size) == 0 ? 0 : -errno;
}

long call_truncate(struct thread *t)
{
  struct place p;
  int error = t->args[1] < 0 ? -EINVAL : place_need(t, AT_FDCWD, t->args[0], 0, &p);
  if (error == 0 && !S_ISREG(p.mode))
    return S_ISDIR(p.mode) ? -EISDIR : -EINVAL;
  if (error == 0)
    error = place_own(t, &p, t->args[1] == 0);
  return error != 0 ? error : storage_resize(p.own, t->args[1]);
}

long call_ftruncate(struct thread *t)
{
  struct stat file;
  struct content *own = writable(descriptors_watch(t, (int)t->args[0], 0), &file);
  return own != NULL && own->fd >= 0 ? storage_resize(own, t->args[1]) : CALL_KERNEL;
}

/* A file only grows, and takes no memory for that. */
long call_fallocate(struct thread *t)
{
  struct stat file;
  const int mode = (int)t->args[1];
  const off_t at = t->args[2], count = t->args[3];
  struct content *own = writable(descriptors_watch(t, (int)t->args[0], 0), &file);
  if (own == NULL || own->fd < 0 || at < 0 || count <= 0 || count > INT64_MAX - at)
    return CALL_KERNEL;
  if (mode == 0 && at + count > file.st_size) {
    const int error = begin_write(own, 1);
    return error != 0 ? error : storage_resize(own, at + count);
  }
  if (mode == 0 || mode == FALLOC_FL_KEEP_SIZE)
    return 0;
  if (mode & FALLOC_FL_PUNCH_HOLE && at < file.st_size)
    unsynced_write(own, file.st_size, at,
                   (size_t)(count < file.st_size - at ? count : file.st_size - at));
  note_change(own);
  return CALL_KERNEL; /* it punches holes, and fails other modes as many file systems do */
}

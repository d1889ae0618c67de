/* The listing of a folder: its real files and the node's own.
 *
 * Names come in the order of a hash, and a descriptor's position is derived from the hash of the
 * last name that it returned. So the order is the same on any file system, and removing files while
 * listing them skips none. */
#include "sim/supervisor/files/files.h"

#include "base/hash.h"
#include "sim/supervisor/files/inputs.h"
#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/scheduler/descriptors.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* The kernel's struct linux_dirent64. */
struct record {
  uint64_t inode;
  int64_t next; /* the descriptor's position after this record */
  unsigned short bytes;
  unsigned char type;
  char name[NAME_MAX + 1];
};

struct listing {
  struct record *records;
  size_t count;
};

static void add(struct bytes *all, const char *name, uint64_t inode, unsigned type)
{
  const size_t length = strlen(name);
  struct record r;
  memset(&r, 0, sizeof r);
  r.inode = inode;
  r.next = 1 + (int64_t)(hash_bytes(name, length, 0) >> 34); /* any file system seeks this far */
  r.bytes = (unsigned short)((offsetof(struct record, name) + length + 8) / 8 * 8);
  r.type = (unsigned char)type;
  memcpy(r.name, name, length);
  memcpy(node_extend(all, sizeof r), &r, sizeof r);
}

/* Returns whether a name is the simulator's folder `store`. Listings omit it, since it appears only
 * with the first run, and would make later runs differ. */
static bool is_store(const char *folder, const char *name)
{
  char ours[PATH_MAX];
  return strcmp(name, "store") == 0 && getcwd(ours, sizeof ours) != nullptr &&
         strcmp(ours, folder) == 0;
}

/* Returns whether a folder is for temporary files. Other programs on the machine fill such folders,
 * so a server lists only its own files there. */
static bool is_temporary(const char *folder)
{
  static const char *const folders[] = {"/tmp", "/var/tmp", "/dev/shm", "/run", "/run/lock"};
  for (size_t i = 0; i < COUNT(folders); i++)
    if (strcmp(folder, folders[i]) == 0)
      return true;
  return false;
}

static void add_real(const struct thread *t, struct bytes *all, const struct place *p)
{
  char path[PATH_MAX + NAME_MAX + 2];
  const char *folder = p->path;
  if (!place_is_special(p))
    inputs_note_listing(folder);
  DIR *real = opendir(p->own == nullptr   ? place_real_path(t, p, path)
                      : folder[0] != '\0' ? folder
                                          : "/");
  if (real == nullptr)
    return;
  for (const struct dirent *e; (e = readdir(real)) != nullptr;) {
    (void)snprintf(path, sizeof path, "%s/%s", folder, e->d_name);
    if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0 && tree_find(path) == nullptr &&
        !place_is_hidden(t, path) && !is_store(folder, e->d_name))
      add(all, e->d_name, e->d_ino, e->d_type);
  }
  (void)closedir(real);
}

/* Adds the entries that are named by ids: the processes in /proc, or the threads in a process's
 * folder `task`. */
static void add_ids(const struct thread *t, struct bytes *all, const char *folder)
{
  const struct proc_path in_proc = proc_split(t, folder);
  const bool has_threads = in_proc.owner != nullptr && strcmp(in_proc.rest, "/task") == 0;
  char name[16];
  if (!has_threads && strcmp(folder, "/proc") != 0)
    return;
  for (int i = 0; i < node.thread_count; i++) {
    const struct thread *other = node.threads[i];
    (void)snprintf(name, sizeof name, "%d", other->id);
    if (has_threads ? other->process == in_proc.owner->process : other->id == other->process->id)
      add(all, name, (uint64_t)other->id, DT_DIR);
  }
}

static int compare(const void *left, const void *right)
{
  const struct record *a = left, *b = right;
  return a->next != b->next ? (a->next > b->next) - (a->next < b->next) : strcmp(a->name, b->name);
}

/* Returns the sorted records of a folder. They are valid until the next call. */
static struct listing list(const struct thread *t, const struct place *p)
{
  static struct bytes all;
  const char *folder = p->path;
  all.length = 0;
  bytes_trim(&all, 64 << 10);
  add(&all, ".", 1, DT_DIR);
  add(&all, "..", 1, DT_DIR);
  if (!place_is_all_own(p) && !(node.is_server && is_temporary(folder)))
    add_real(t, &all, p);
  add_ids(t, &all, folder);
  for (const struct entry *e = tree_entries(); e != nullptr; e = e->next) {
    const char *name = tree_below(e->path, folder);
    if (e->content != nullptr && name != nullptr && strchr(name, '/') == nullptr)
      add(&all, name, e->content->inode, IFTODT(e->content->mode));
  }
  const struct listing l = {(struct record *)(void *)all.data, all.length / sizeof(struct record)};
  qsort(l.records, l.count, sizeof *l.records, compare);
  return l;
}

bool listing_is_empty(const struct thread *t, const struct place *folder)
{
  return list(t, folder).count == 2;
}

/* Packs as many of the records after `position` as fit in `room`. Records with the same hash are
 * never split between calls. Returns the new position. */
static int64_t pack(struct listing l, int64_t position, size_t room, struct bytes *to)
{
  size_t whole = 0; /* the bytes up to the end of the last complete group of equal hashes */
  for (size_t i = 0; i < l.count; i++) {
    const struct record *r = &l.records[i];
    if (r->next <= position)
      continue;
    if (to->length + r->bytes > room)
      break;
    memcpy(node_extend(to, r->bytes), r, r->bytes);
    if (i + 1 == l.count || r[1].next != r->next) {
      whole = to->length;
      position = r->next;
    }
  }
  to->length = whole;
  return position;
}

long call_list(struct thread *t)
{
  static struct bytes packed;
  struct place p;
  if (t->is_old)
    return notes_refuse(ENOSYS, "called getdents");
  const int error = place_of_fd(t, t->args[0], &p);
  if (error != 0)
    return error;
  if (!S_ISDIR(p.mode))
    return -ENOTDIR;
  const struct proc_path in_proc = proc_split(t, p.path);
  if (in_proc.owner != nullptr && strncmp(in_proc.rest, "/fd", 3) == 0)
    return CALL_KERNEL;
  const int copy = descriptors_watch(t, (int)t->args[0], 0);
  int64_t position = lseek(copy, 0, SEEK_CUR);
  packed.length = 0;
  position = pack(list(t, &p), position, (unsigned)t->args[2], &packed);
  if (lseek(copy, position, SEEK_SET) < 0)
    return -errno;
  return tracee_poke(t, t->args[1], packed.data, packed.length) != 0 ? -EFAULT
                                                                     : (long)packed.length;
}

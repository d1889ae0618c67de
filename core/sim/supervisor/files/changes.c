/* Calls that create, remove or rename files. None of them reaches the kernel: they change only the
 * node's own files. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/rules.h"
#include "sim/supervisor/files/usage.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { NO_REPLACE = 1, EXCHANGE = 2 }; /* the flags of renameat2 that we support */

/* Resolves the path of a file to be created. Returns -EEXIST if the name is taken. */
static int find_free(const struct thread *t, long at, long address, struct place *p)
{
  const int error = place_find(t, at, address, AT_SYMLINK_NOFOLLOW, p);
  return error == 0 && p->mode != 0 ? -EEXIST : error;
}

long call_mkdir(struct thread *t)
{
  struct place p;
  int error = find_free(t, t->args[0], t->args[1], &p);
  if (error == 0)
    error = storage_check_folder(p.path);
  if (error == 0)
    error = place_create(t, &p, S_IFDIR | ((mode_t)t->args[2] & 01777 & ~t->process->umask));
  if (error == 0)
    tree_need(volume_reserve(&tree_volume, &p.own->file, 0, VOLUME_PAGE));
  return error;
}

long call_mknod(struct thread *t)
{
  const mode_t mode = (mode_t)t->args[2];
  struct place p;
  const int error = find_free(t, t->args[0], t->args[1], &p);
  if (error != 0)
    return error;
  const mode_t type = mode & S_IFMT ? mode & S_IFMT : S_IFREG;
  if (S_ISCHR(type) || S_ISBLK(type))
    return notes_refuse(EPERM, "called mknod for a device");
  if (!S_ISREG(type) && !S_ISFIFO(type) && !S_ISSOCK(type))
    return S_ISDIR(type) ? -EPERM : -EINVAL;
  return place_create(t, &p, type | (mode & 07777 & ~t->process->umask));
}

long call_symlink(struct thread *t)
{
  struct place p;
  char target[PATH_MAX];
  int error = tracee_peek_string(t, t->args[0], target, sizeof target);
  if (error == 0)
    error = find_free(t, t->args[1], t->args[2], &p);
  if (error == 0)
    error = place_create(t, &p, S_IFLNK | 0777);
  if (error != 0)
    return error;
  return write(p.own->fd, target, strlen(target)) < 0 ? -ENOSPC : 0;
}

/* Checks whether the file at a place may be removed or replaced. `expects_folder` says whether the
 * call is meant for a folder. Returns 0, or -errno. */
static int check_removal(const struct thread *t, const struct place *p, int expects_folder)
{
  if (place_is_special(p) || place_check_folder(p) != 0)
    return -EACCES;
  if (p->mode == 0)
    return 0;
  if (!S_ISDIR(p->mode))
    return expects_folder ? -ENOTDIR : 0;
  if (!expects_folder)
    return -EISDIR;
  return listing_is_empty(t, p) ? 0 : -ENOTEMPTY;
}

long call_unlink(struct thread *t)
{
  struct place p;
  int error = place_need(t, t->args[0], t->args[1], AT_SYMLINK_NOFOLLOW, &p);
  if (error == 0)
    error = check_removal(t, &p, (t->args[2] & AT_REMOVEDIR) != 0);
  if (error != 0)
    return error;
  rules_trace(nullptr, (struct disk_step){.call = "remove", .path = p.path});
  tree_put(p.path, nullptr);
  watches_note_removal(p.path, p.mode);
  return 0;
}

long call_link(struct thread *t)
{
  const long *a = t->args;
  struct place from, to;
  int error = place_need(
    t, a[0], a[1], (a[4] & AT_EMPTY_PATH) | (a[4] & AT_SYMLINK_FOLLOW ? 0 : AT_SYMLINK_NOFOLLOW),
    &from);
  if (error == 0)
    error = find_free(t, a[2], a[3], &to);
  if (error == 0)
    error = place_check_folder(&to);
  if (error == 0)
    error = S_ISDIR(from.mode) || place_is_special(&to) ? -EPERM : place_own(t, &from, false);
  if (error != 0)
    return error;
  tree_put(to.path, from.own);
  watches_note(to.path, from.mode, IN_CREATE);
  usage_note(TURN_NOTE_WROTE, to.path);
  return 0;
}

/* Checks that a file may be renamed to `to`, and makes it the node's own. Returns 0, or -errno. */
static int prepare_move(const struct thread *t, struct place *from, const char *to)
{
  if (tree_below(to, from->path) != nullptr)
    return -EINVAL;
  if (place_check_folder(from) != 0)
    return -EACCES;
  if (S_ISDIR(from->mode) && !place_is_all_own(from)) /* as in Linux's overlay file system */
    return notes_refuse(EXDEV, "called rename for the real folder %s", from->path);
  return place_own(t, from, false);
}

/* Renames a path in the tree, and updates the working folders that are within it. */
static void move(const char *from, const char *to)
{
  char path[2 * PATH_MAX];
  tree_move(from, to);
  for (struct process *p = node.processes; p != nullptr; p = p->next)
    if (tree_is_within(p->folder, from)) {
      (void)snprintf(path, sizeof path, "%s%s", to, p->folder + strlen(from));
      char *folder = node_need(strdup(path));
      free(p->folder);
      p->folder = folder;
    }
}

static void trace_move(const char *from, const char *to)
{
  rules_trace(nullptr, (struct disk_step){.call = "rename", .path = from, .new_path = to});
}

static int exchange(const struct thread *t, struct place *one, struct place *other)
{
  /* A temporary name; it cannot clash, since all other paths are absolute. */
  static const char aside[] = "aside";
  int error = other->mode == 0 ? -ENOENT : prepare_move(t, one, other->path);
  if (error == 0)
    error = prepare_move(t, other, one->path);
  if (error != 0)
    return error;
  trace_move(one->path, other->path);
  trace_move(other->path, one->path);
  move(one->path, aside);
  move(other->path, one->path);
  move(aside, other->path);
  watches_note_move(one->path, other->path, one->mode, other->mode);
  return 0;
}

long call_rename(struct thread *t)
{
  const long *a = t->args;
  const int flags = (int)a[4];
  struct place from, to;
  if (flags != 0 && flags != NO_REPLACE && flags != EXCHANGE)
    return -EINVAL;
  int error = place_need(t, a[0], a[1], AT_SYMLINK_NOFOLLOW, &from);
  if (error == 0)
    error = flags == NO_REPLACE ? find_free(t, a[2], a[3], &to)
                                : place_find(t, a[2], a[3], AT_SYMLINK_NOFOLLOW, &to);
  if (error != 0 || strcmp(from.path, to.path) == 0 || (from.own != nullptr && from.own == to.own))
    return error;
  if (flags == EXCHANGE)
    return exchange(t, &from, &to);
  error =
    tree_below(to.path, from.path) != nullptr ? -EINVAL : check_removal(t, &to, S_ISDIR(from.mode));
  if (error == 0)
    error = prepare_move(t, &from, to.path);
  if (error != 0)
    return error;
  (void)rules_begin_call_at(to.path, DISK_RENAME);
  trace_move(from.path, to.path);
  move(from.path, to.path);
  watches_note_move(from.path, to.path, from.mode, 0);
  if (S_ISREG(from.mode))
    usage_note(TURN_NOTE_WROTE, to.path);
  return 0;
}

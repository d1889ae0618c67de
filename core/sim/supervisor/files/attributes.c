/* Calls that change the mode, the owner or the times of a file. A real file becomes the node's own. */
#include "sim/supervisor/files/files.h"

#include "sim/supervisor/files/place.h"
#include "sim/supervisor/files/watches.h"
#include "sim/supervisor/requests/path.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

/* Finds the file of a call: at a path, or without one at the descriptor. Devices and pipes keep
 * their attributes, and then p->own is NULL. */
static int find(const struct thread *t, const struct path_request *r, struct place *p)
{
  const int error =
    r->path_at == 0 ? place_of_fd(t, r->fd, p) : place_need(t, r->fd, r->path_at, r->flags, p);
  if (error != 0 || place_is_special(p))
    return error;
  watches_note(p->path, p->mode, IN_ATTRIB);
  return S_ISREG(p->mode) || S_ISDIR(p->mode) || S_ISLNK(p->mode) ? place_own(t, p, false) : 0;
}

long call_chmod(struct thread *t)
{
  const struct path_request r = path_decode(t);
  struct place p;
  const int error = find(t, &r, &p);
  if (error != 0 || p.own == nullptr)
    return error;
  if (S_ISLNK(p.mode))
    return -EOPNOTSUPP;
  p.own->mode = (p.mode & S_IFMT) | ((mode_t)r.rest[0] & 07777);
  return 0;
}

long call_chown(struct thread *t)
{
  const struct path_request r = path_decode(t);
  const long *ids = r.rest;
  struct place p;
  const int error = find(t, &r, &p);
  if (error != 0 || p.own == nullptr)
    return error;
  if (node.is_server)
    return users_keeps(ids[0], node_user()) && users_keeps(ids[1], node_group()) ? 0 : -EPERM;
  return fchown(p.own->fd, (uid_t)ids[0], (gid_t)ids[1]) == 0 ? 0 : -errno;
}

/* Reads the times of the last access and of the last change. The old calls have other layouts:
 * `each` is how many numbers a time has. */
static int read_times(const struct thread *t, long at, long each, struct timespec times[2])
{
  long numbers[4];
  times[0] = times[1] = (struct timespec){0, UTIME_NOW};
  if (at == 0)
    return 0;
  if (tracee_peek(t, at, numbers, (size_t)each * 2 * sizeof *numbers) != 0)
    return -EFAULT;
  for (int i = 0; i < 2; i++) {
    const long rest = each == 1 ? 0 : numbers[2 * i + 1] % (2 * SECOND) * (t->is_old ? US : 1);
    if ((rest < 0 || rest >= SECOND) && rest != UTIME_NOW && rest != UTIME_OMIT)
      return -EINVAL;
    times[i] = (struct timespec){numbers[each * i], rest};
  }
  return 0;
}

static void set_time(int64_t *time, struct timespec to)
{
  if (to.tv_nsec == UTIME_NOW)
    *time = node.clock->now + node.clock->wall_offset;
  else if (to.tv_nsec != UTIME_OMIT)
    *time = to.tv_sec % (NEVER / SECOND - 1) * SECOND + to.tv_nsec;
}

long call_utimes(struct thread *t)
{
  struct timespec times[2];
  struct place p;
  const struct path_request r = path_decode(t);
  int error = read_times(t, r.rest[0], t->is_old ? r.rest[2] : 2, times);
  if (error == 0)
    error = find(t, &r, &p);
  if (error != 0 || p.own == nullptr)
    return error;
  set_time(&p.own->accessed, times[0]);
  set_time(&p.own->changed, times[1]);
  return 0;
}

/* Setting an extended attribute always fails. Tools such as cp try to set system attributes, and
 * cope with the failure. A "user." attribute is the program's data, so it also causes a warning. */
long call_set_xattr(struct thread *t)
{
  char name[PATH_MAX];
  if (tracee_peek_string(t, t->args[1], name, sizeof name) == 0 && strncmp(name, "user.", 5) == 0)
    return notes_refuse(EOPNOTSUPP, "called setxattr");
  return -EOPNOTSUPP;
}

long call_umask(struct thread *t)
{
  const mode_t before = t->process->umask;
  t->process->umask = (mode_t)t->args[0] & 0777;
  return before;
}

/* fcntl and ioctl. */
#include "sim/supervisor/dispatch/dispatch.h"

#include "sim/supervisor/files/files.h"
#include "sim/supervisor/files/owners.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/socket_calls.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

/* --- owners ------------------------------------------------------------- */

/* A negative id means a group. */
static long set_owner(struct thread *t, int fd, int id)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  return owners_set(&d, (struct f_owner_ex){id < 0 ? F_OWNER_PGRP : F_OWNER_PID, id});
}

static int get_owner(struct thread *t, int fd)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  struct f_owner_ex owner;
  const int error = owners_get(&d, &owner);
  return error != 0 ? error : owner.pid;
}

static long set_typed_owner(struct thread *t, int fd, long at)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  struct f_owner_ex owner;
  return tracee_peek(t, at, &owner, sizeof owner) != 0 ? -EFAULT : owners_set(&d, owner);
}

static long get_typed_owner(struct thread *t, int fd, long at)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  struct f_owner_ex owner;
  const int error = owners_get(&d, &owner);
  return error != 0 ? error : tracee_poke(t, at, &owner, sizeof owner);
}

/* --- the calls ---------------------------------------------------------- */

/* The other commands of fcntl(2) need nothing from us, and the filter lets them pass. */
long call_fcntl(struct thread *t)
{
  const int fd = (int)t->args[0], command = (int)t->args[1];
  const long argument = t->args[2];
  switch (command) {
  case F_SETFL:
    shortcuts_forget_reads();
    return CALL_KERNEL;
  case F_GETLK:
  case F_OFD_GETLK:
    return locks_report_holder(t, fd, command, argument);
  case F_SETLKW:
  case F_OFD_SETLKW:
    return locks_wait(t, fd, command, argument);
  case F_SETOWN:
    return set_owner(t, fd, (int)argument);
  case F_GETOWN:
    return get_owner(t, fd);
  case F_SETOWN_EX:
    return set_typed_owner(t, fd, argument);
  case F_GETOWN_EX:
    return get_typed_owner(t, fd, argument);
  case F_SETLEASE:
    return notes_refuse(EINVAL, "called fcntl for F_SETLEASE");
  case F_NOTIFY:
    return notes_refuse(EINVAL, "called fcntl for F_NOTIFY");
  default:
    return CALL_KERNEL;
  }
}

/* Stores a result, unless it is -errno. */
static long report_int(const struct thread *t, long at, int result)
{
  return result < 0 ? result : tracee_poke(t, at, &result, sizeof result);
}

static long count_bytes(struct thread *t, int fd, unsigned request, long at)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  const struct sock *s = socket_calls_find(t, &d);
  if (s == nullptr)
    return CALL_KERNEL;
  return report_int(t, at, request == SIOCATMARK ? 0 : socket_calls_count(s, d.copy, request));
}

/* We answer requests about interfaces ourselves, since the kernel would report the machine's real
 * interfaces on any socket. */
long call_ioctl(struct thread *t)
{
  const int fd = (int)t->args[0];
  const unsigned request = (unsigned)t->args[1];
  const long at = t->args[2];
  int id;
  switch (request) {
  case FIONBIO:
    shortcuts_forget_reads();
    return CALL_KERNEL;
  case FIONREAD:
  case SIOCOUTQ:
  case SIOCOUTQNSD:
  case SIOCATMARK:
    return count_bytes(t, fd, request, at);
  case FIOSETOWN:
  case SIOCSPGRP:
    return tracee_peek(t, at, &id, sizeof id) != 0 ? -EFAULT : set_owner(t, fd, id);
  case FIOGETOWN:
  case SIOCGPGRP:
    return report_int(t, at, get_owner(t, fd));
  case SIOCGSTAMP:
  case SIOCGSTAMPNS:
    return notes_refuse(ENOTTY, "called ioctl for SIOCGSTAMP");
  default:
    if (_IOC_TYPE(request) == SOCK_IOC_TYPE && request >= SIOCADDRT)
      return interfaces_ioctl(t, request, at);
    return CALL_KERNEL;
  }
}

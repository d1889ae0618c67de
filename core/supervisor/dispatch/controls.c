/* fcntl and ioctl. */
#include "supervisor/dispatch/dispatch.h"

#include "supervisor/files/files.h"
#include "supervisor/net/interfaces.h"
#include "supervisor/net/socket_calls.h"
#include "supervisor/scheduler/shortcuts.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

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
    return locks_tell_holder(t, fd, command, argument);
  case F_SETLKW:
  case F_OFD_SETLKW:
    return locks_wait(t, fd, command, argument);
  default:
    return notes_refuse(EINVAL, "called fcntl to get signals from a descriptor");
  }
}

static long count_bytes(struct thread *t, int fd, unsigned request, long at)
{
  const struct descriptor d = descriptors_find(t, fd, 0);
  const struct sock *s = socket_calls_find(t, &d);
  if (s == NULL)
    return CALL_KERNEL;
  const int count = socket_calls_count(s, d.copy, request);
  return count < 0 ? count : tracee_poke(t, at, &count, sizeof count);
}

/* Any socket would pass a request about interfaces on to the real ones. */
long call_ioctl(struct thread *t)
{
  const int fd = (int)t->args[0];
  const unsigned request = (unsigned)t->args[1];
  const long at = t->args[2];
  if (request == FIONBIO)
    shortcuts_forget_reads();
  if (request == FIONREAD || request == SIOCOUTQ || request == SIOCOUTQNSD)
    return count_bytes(t, fd, request, at);
  if (_IOC_TYPE(request) == SOCK_IOC_TYPE && request >= SIOCADDRT)
    return interfaces_ioctl(t, request, at);
  return CALL_KERNEL;
}

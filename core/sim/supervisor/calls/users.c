/* The user and group of a server: see node_user. They cannot change. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/syscall.h>

bool users_keeps(long asked, unsigned id)
{
  return (int)asked == -1 || (unsigned)asked == id;
}

static long report_all(const struct thread *t, unsigned id)
{
  for (int i = 0; i < 3; i++)
    if (tracee_poke(t, t->args[i], &id, sizeof id) != 0)
      return -EFAULT;
  return 0;
}

static long keep_all(const struct thread *t, int count, unsigned id)
{
  for (int i = 0; i < count; i++)
    if (!users_keeps(t->args[i], id))
      return -EPERM;
  return 0;
}

long call_user(struct thread *t)
{
  switch (t->number) {
  case SYS_getuid:
  case SYS_geteuid:
    return node_user();
  case SYS_getgid:
  case SYS_getegid:
    return node_group();
  case SYS_getresuid:
    return report_all(t, node_user());
  case SYS_getresgid:
    return report_all(t, node_group());
  case SYS_setuid:
    return keep_all(t, 1, node_user());
  case SYS_setgid:
    return keep_all(t, 1, node_group());
  case SYS_setreuid:
  case SYS_setresuid:
    return keep_all(t, t->number == SYS_setreuid ? 2 : 3, node_user());
  default:
    return keep_all(t, t->number == SYS_setregid ? 2 : 3, node_group());
  }
}

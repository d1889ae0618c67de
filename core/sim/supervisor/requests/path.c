#include "sim/supervisor/requests/path.h"

#include "sim/supervisor/tracee/new_calls.h"

#include <fcntl.h>

struct path_request path_decode(const struct thread *t)
{
  const long *a = t->args;
  struct path_request r = {.fd = (int)a[0], .path_at = a[1], .rest = a + 2};
  switch (t->number) {
  case SYS_fstat:
  case SYS_fchmod:
  case SYS_fchown:
    return (struct path_request){.fd = r.fd, .flags = AT_EMPTY_PATH, .rest = a + 1};
  case SYS_execve:
    return (struct path_request){.fd = AT_FDCWD, .path_at = a[0], .rest = a + 1};
  case SYS_statx:
    r.flags = (int)a[2];
    return r;
  case SYS_newfstatat:
  case SYS_faccessat2:
  case SYS_fchmodat2:
  case SYS_utimensat:
    r.flags = (int)a[3];
    return r;
  case SYS_fchownat:
  case SYS_execveat:
    r.flags = (int)a[4];
    return r;
  default:
    return r;
  }
}

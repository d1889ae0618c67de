/* path.h - the file that a call refers to, by a path or by a descriptor. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_PATH_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_PATH_H

#include "sim/supervisor/tracee/node.h"

struct path_request {
  int fd;           /* the file, or the folder at which a relative path begins; or AT_FDCWD */
  long path_at;     /* 0: the descriptor itself is meant */
  int flags;        /* only AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH matter */
  const long *rest; /* the arguments after the descriptor and the path */
};

/* Decodes a call of the families of stat, access, chmod, chown, utimes and exec. */
struct path_request path_decode(const struct thread *t);

#endif

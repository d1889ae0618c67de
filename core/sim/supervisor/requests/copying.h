/* copying.h - a call that copies from one descriptor to another. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_COPYING_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_COPYING_H

#include "sim/supervisor/scheduler/descriptors.h"

enum copying_kind { COPYING_SENDFILE, COPYING_SPLICE, COPYING_TEE, COPYING_FILE_RANGE };

struct copying_side {
  struct descriptor d;
  long offset_at; /* the address of an offset, or 0 */
  off_t offset;
};

struct copying {
  enum copying_kind kind;
  struct copying_side from, to;
  size_t count;
  unsigned flags;
};

/* Decodes the thread's call, and watches both descriptors. Returns 0, or -errno. */
int copying_decode(struct thread *t, struct copying *c);

#endif

/* buffers.h - the memory that a call reads into or writes from, whichever call it is. */
#ifndef HEARSAY_SUPERVISOR_FILES_BUFFERS_H
#define HEARSAY_SUPERVISOR_FILES_BUFFERS_H

#include "supervisor/tracee/node.h"

#include <limits.h>
#include <sys/uio.h>

struct buffers {
  size_t total; /* bytes */
  int count;
  struct iovec parts[IOV_MAX];
};

/* Reads them from the arguments of the thread's call. Returns 0, or -errno. */
int buffers_of_call(const struct thread *t, struct buffers *b);

/* The piece that follows so many bytes, up to the end of its part and `max` bytes. `skipped` must be
 * less than the total. */
struct iovec buffers_piece(const struct buffers *b, size_t skipped, size_t max);

/* Copies all of their bytes to our memory. Returns 0, or -EFAULT. */
int buffers_gather(const struct thread *t, const struct buffers *b, char *to);

/* Copies bytes into them, which must have room. Returns 0, or -EFAULT. */
int buffers_scatter(const struct thread *t, const struct buffers *b, struct slice from);

#endif

/* buffers.h - the memory that a call reads into or writes from, whichever call it is. */
#ifndef HEARSAY_SUPERVISOR_REQUESTS_BUFFERS_H
#define HEARSAY_SUPERVISOR_REQUESTS_BUFFERS_H

#include "supervisor/tracee/node.h"

#include <limits.h>
#include <sys/uio.h>

struct buffers {
  size_t total; /* bytes */
  int count;
  const struct iovec *parts; /* valid until the next buffers are made */
  long list_at;              /* the program's own list of them, or 0 */
};

struct buffers buffers_of_one(long at, size_t size);

/* Reads the program's array of struct iovec. Returns 0, or -errno. */
int buffers_of_list(const struct thread *t, long at, size_t count, struct buffers *b);

/* The piece that follows so many bytes, up to the end of its part and `max` bytes. `skipped` must be
 * less than the total. */
struct iovec buffers_piece(const struct buffers *b, size_t skipped, size_t max);

/* Copies all of their bytes to our memory. Returns 0, or -EFAULT. */
int buffers_gather(const struct thread *t, const struct buffers *b, char *to);

/* Copies bytes into them, which must have room. Returns 0, or -EFAULT. */
int buffers_scatter(const struct thread *t, const struct buffers *b, struct slice from);

#endif

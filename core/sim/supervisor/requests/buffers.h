/* buffers.h - the memory that a call reads into or writes from, whichever call it is. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_BUFFERS_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_BUFFERS_H

#include "sim/supervisor/tracee/node.h"

#include <limits.h>
#include <sys/uio.h>

struct buffers {
  size_t total; /* bytes */
  int count;
  const struct iovec *parts; /* valid until the next call of buffers_of_one or buffers_of_list */
  long list_at;              /* the address of the program's array of struct iovec, or 0 */
};

struct buffers buffers_of_one(long at, size_t size);

/* Reads the program's array of struct iovec. Returns 0, or -errno. */
int buffers_of_list(const struct thread *t, long at, size_t count, struct buffers *b);

/* Returns the contiguous piece that starts `skipped` bytes into the buffers. It ends with its part,
 * or after `max` bytes. `skipped` must be less than the total. */
struct iovec buffers_piece(const struct buffers *b, size_t skipped, size_t max);

/* Copies all bytes of the buffers to our memory. Returns 0, or -EFAULT. */
int buffers_gather(const struct thread *t, const struct buffers *b, char *to);

/* Copies bytes into the buffers, which must have room for them. Returns 0, or -EFAULT. */
int buffers_scatter(const struct thread *t, const struct buffers *b, struct slice from);

#endif

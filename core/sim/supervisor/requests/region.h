/* region.h - a value of variable size in the program's memory, such as a socket address. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_REGION_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_REGION_H

#include "sim/supervisor/tracee/node.h"

struct region {
  long at;  /* the address of the value, or 0 if the call has none */
  int size; /* the size of a value that the program passes in */
  /* For a result: the address of the buffer's size, which we replace with the result's size. */
  long size_at;
};

/* Reads a value, up to `max` bytes. Returns its whole size, -EINVAL if that is below `min`, or
 * -EFAULT. */
int region_read(const struct thread *t, struct region r, void *to, size_t min, size_t max);

/* Stores as much of a value as fits, and reports the stored size at `size_at`. Returns 0, or
 * -errno. */
int region_write(const struct thread *t, struct region r, const void *value, size_t size);

/* Like region_write, but for a socket address: it does nothing if r.at is 0, and it reports the
 * full size even if the address was truncated. */
int region_write_address(const struct thread *t, struct region r, const void *value, size_t size);

#endif

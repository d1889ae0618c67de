/* region.h - a value of variable size in the program's memory, such as a socket address. */
#ifndef HEARSAY_SUPERVISOR_REQUESTS_REGION_H
#define HEARSAY_SUPERVISOR_REQUESTS_REGION_H

#include "supervisor/tracee/node.h"

struct region {
  long at;      /* 0: the call has none */
  int size;     /* of a value that the program gives */
  long size_at; /* for one that it asks for: the address of its room, which becomes its size */
};

/* Reads a value, up to `max` bytes. Returns its whole size, -EINVAL if that is below `min`, or
 * -EFAULT. */
int region_read(const struct thread *t, struct region r, void *to, size_t min, size_t max);

/* Stores as much of a value as fits, and that size. Returns 0, or -errno. */
int region_write(const struct thread *t, struct region r, const void *value, size_t size);

/* The same for a socket address, which is optional and reports its whole size. */
int region_write_address(const struct thread *t, struct region r, const void *value, size_t size);

#endif

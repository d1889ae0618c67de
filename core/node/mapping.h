/* mapping.h - reads a file through a memory map, which saves a system call for each read.
 *
 * Touching a page that was cut off, or that the disk cannot read, raises SIGBUS. A handler turns that
 * into a failed call. Any other SIGBUS goes to the handler that was there before. */
#ifndef HEARSAY_NODE_MAPPING_H
#define HEARSAY_NODE_MAPPING_H

#include "node/read_ahead.h"

#include <stddef.h>
#include <stdint.h>

/* All zeroes maps nothing. */
struct mapping {
  char *data;
  size_t length;  /* may exceed that of the file */
  int is_refused; /* by the system, so there is no second try */
  struct read_ahead ahead;
};

/* Maps the file up to these bytes if necessary, and asks the processor to fetch them. */
void mapping_prefetch(struct mapping *m, int fd, uint64_t at, size_t count);

/* Copies bytes of the file. Returns 0, or -1 if they are not mapped or cannot be read. */
int mapping_read(const struct mapping *m, uint64_t at, char *into, size_t count);

void mapping_free(struct mapping *m);

#endif

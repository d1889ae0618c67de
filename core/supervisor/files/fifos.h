/* fifos.h - named pipes among the node's own files. Each has a real one behind it: see handles.h. */
#ifndef HEARSAY_SUPERVISOR_FILES_FIFOS_H
#define HEARSAY_SUPERVISOR_FILES_FIFOS_H

#include "supervisor/files/tree.h"

/* Forgets the real ones of the last start, with their bytes. */
void fifos_reset(void);

/* The handler of an open, which may wait for the other end. */
long fifos_open(struct thread *t, struct content *c, int flags);

/* The FIFO behind a descriptor, from its fstat; or NULL. */
struct content *fifos_content_of(const struct stat *file);

#endif

/* fifos.h - named pipes among the node's own files. A real FIFO backs each of them: see
 * handles.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_FIFOS_H
#define HEARSAY_SIM_SUPERVISOR_FILES_FIFOS_H

#include "sim/supervisor/files/tree.h"

/* Closes the real FIFOs of the previous start, and so discards their bytes. */
void fifos_reset(void);

/* Handles an open of a FIFO. The call may have to wait until the other end is opened. */
long fifos_open(struct thread *t, struct content *c, int flags);

/* Returns the FIFO behind a descriptor, from its fstat; or NULL. */
struct content *fifos_content_of(const struct stat *file);

#endif

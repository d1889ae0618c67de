/* handles.h - the real sockets and FIFOs behind the node's own. The kernel needs a real file for
 * each of them. We unlink that file at once, so it can be reached only through our descriptor, the
 * handle. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_HANDLES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_HANDLES_H

#include <stdio.h>

#define HANDLES_FOLDERS P_tmpdir "/hearsay-socket-"

/* Binds a socket to a real name that ends with "/" and `number`. Returns the handle, or -errno. */
int handles_bind(int socket, int number);
/* Creates a real FIFO. Returns the handle, or -errno. */
int handles_make_fifo(void);

#endif

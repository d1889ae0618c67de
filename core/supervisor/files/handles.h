/* handles.h - real sockets and FIFOs behind the node's own. The kernel needs a file for each. We remove
 * that at once, and only our descriptor, the handle, still leads there. */
#ifndef HEARSAY_SUPERVISOR_FILES_HANDLES_H
#define HEARSAY_SUPERVISOR_FILES_HANDLES_H

#include <stdio.h>

#define HANDLES_FOLDERS P_tmpdir "/hearsay-socket-"

/* These return the handle, or -errno. The real name of the socket ends with "/" and the number. */
int handles_bind(int socket, int number);
int handles_make_fifo(void);

#endif

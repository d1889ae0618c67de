/* streams.h - reads and writes of pipes, sockets and their like, which may have to wait.
 *
 * `copy` is our copy of the descriptor, which the thread watches. These return as a handler does. */
#ifndef HEARSAY_SUPERVISOR_FILES_STREAMS_H
#define HEARSAY_SUPERVISOR_FILES_STREAMS_H

#include "supervisor/requests/transfer.h"
#include "supervisor/scheduler/descriptors.h"

long streams_read(struct thread *t, const struct transfer *x, const struct descriptor *d);
long streams_write(struct thread *t, const struct transfer *x, const struct descriptor *d);

/* Whether a call with these flags, such as MSG_DONTWAIT, may wait for this descriptor. */
int streams_may_wait(int copy, int flags);

/* For a call that may wait, and cannot go on. If it has moved some bytes, a signal or a time-out
 * ends it with their number. `timeout_option` is SO_RCVTIMEO or SO_SNDTIMEO. */
long streams_wait(struct thread *t, int copy, int timeout_option);

/* For a call that finds nothing to read or to accept. It waits if it may. */
long streams_await_input(struct thread *t, int copy, int flags);

/* Runs a call in the thread while the descriptor does not block. Returns its result. */
long streams_try(struct thread *t, int copy, long number, const long args[6]);

#endif

/* streams.h - reads and writes of pipes, sockets and their like, which may have to wait.
 *
 * `copy` is our copy of the descriptor, which the thread watches. The functions return a handler's
 * result: see calls/calls.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_STREAMS_H
#define HEARSAY_SIM_SUPERVISOR_FILES_STREAMS_H

#include "sim/supervisor/requests/transfer.h"
#include "sim/supervisor/scheduler/descriptors.h"

long streams_read(struct thread *t, const struct transfer *x, const struct descriptor *d);
long streams_write(struct thread *t, const struct transfer *x, const struct descriptor *d);

/* Returns whether a call with these flags, such as MSG_DONTWAIT, may wait for this descriptor. */
bool streams_may_wait(int copy, int flags);

/* Makes a blocking call wait until it can proceed. If the call has already transferred some bytes,
 * a signal or a time-out ends it with that count. `timeout_option` is SO_RCVTIMEO or
 * SO_SNDTIMEO. */
long streams_wait(struct thread *t, int copy, int timeout_option);

/* Handles a call that finds nothing to read or to accept: the call waits if it may block, and
 * otherwise fails with EAGAIN. */
long streams_await_input(struct thread *t, int copy, int flags);

/* Runs a call in the thread with O_NONBLOCK temporarily set on the descriptor. Returns the call's
 * result. */
long streams_try(struct thread *t, int copy, long number, const long args[6]);

#endif

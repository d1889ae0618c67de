/* dispatch.h - the handlers of calls whose descriptor may be a file, a Unix socket or a network
 * socket. Each decodes its call and finds the descriptor once, and passes both on to files/ or net/.
 * calls/calls.h says what a handler returns. */
#ifndef HEARSAY_SIM_SUPERVISOR_DISPATCH_DISPATCH_H
#define HEARSAY_SIM_SUPERVISOR_DISPATCH_DISPATCH_H

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/requests/transfer.h"

/* --- transfers.c -------------------------------------------------------- */

typedef long transfer_handler(struct thread *t, const struct transfer *x);

transfer_handler dispatch_read, dispatch_write;

/* Decodes the thread's call, and passes its transfer to `handle`. For a batch, it passes each
 * transfer in turn. */
long dispatch_transfers(struct thread *t, transfer_decoder *decode, transfer_handler *handle);

long call_copy(struct thread *t);

/* --- sockets.c ---------------------------------------------------------- */

long call_socket(struct thread *t);
long call_bind(struct thread *t);
long call_connect(struct thread *t);
long call_listen(struct thread *t);
long call_accept(struct thread *t);
long call_shutdown(struct thread *t);
long call_socket_name(struct thread *t);
long call_getsockopt(struct thread *t);
long call_setsockopt(struct thread *t);

/* --- controls.c --------------------------------------------------------- */

long call_fcntl(struct thread *t);
long call_ioctl(struct thread *t);

/* --- async.c: Linux's own asynchronous I/O ------------------------------- */

/* Removes all contexts. Call this at each start, since their processes have been freed. */
void async_reset(void);

long call_io_setup(struct thread *t);
long call_io_destroy(struct thread *t);
long call_io_submit(struct thread *t);
long call_io_getevents(struct thread *t);

#endif

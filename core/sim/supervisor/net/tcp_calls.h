/* tcp_calls.h - the handlers of calls on a TCP socket. `copy` is our copy of its descriptor, which
 * the thread watches. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_TCP_CALLS_H
#define HEARSAY_SIM_SUPERVISOR_NET_TCP_CALLS_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/transfer.h"
#include "sim/supervisor/scheduler/descriptors.h"

long tcp_calls_listen(struct sock *s, int copy, unsigned backlog);
long tcp_calls_accept(struct thread *t, struct sock *listener, int copy, struct region peer,
                      int flags);
long tcp_calls_connect(struct thread *t, struct sock *s, const struct descriptor *d,
                       struct region address);
long tcp_calls_shutdown(struct sock *s, int copy, int how);
long tcp_calls_read(struct thread *t, const struct transfer *x, const struct descriptor *d,
                    struct sock *s);
long tcp_calls_write(struct thread *t, const struct transfer *x, const struct descriptor *d,
                     struct sock *s);

/* Returns the result of a write to a socket that takes no more bytes. It may send SIGPIPE. */
long tcp_calls_fail_write(struct thread *t, struct sock *s, int copy, int flags);

#endif

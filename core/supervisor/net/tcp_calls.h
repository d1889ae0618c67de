/* tcp_calls.h - the handlers of calls on a TCP socket. `copy` is our copy of its descriptor, which
 * the thread watches. */
#ifndef HEARSAY_SUPERVISOR_NET_TCP_CALLS_H
#define HEARSAY_SUPERVISOR_NET_TCP_CALLS_H

#include "supervisor/net/sock.h"

long tcp_calls_listen(const struct thread *t, struct sock *s, int copy);
long tcp_calls_accept(struct thread *t, struct sock *listener, int copy);
long tcp_calls_connect(struct thread *t, struct sock *s, int copy);
long tcp_calls_shutdown(struct thread *t, struct sock *s, int copy);
long tcp_calls_read(struct thread *t, struct sock *s, int copy);
long tcp_calls_write(struct thread *t, struct sock *s, int copy);

/* The bytes that the program could read now. */
int tcp_calls_unread(const struct sock *s, int copy);

#endif

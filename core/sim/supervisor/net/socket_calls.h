/* socket_calls.h - the handlers of a server's socket calls that are common to TCP, UDP and
 * netlink. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_SOCKET_CALLS_H
#define HEARSAY_SIM_SUPERVISOR_NET_SOCKET_CALLS_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/transfer.h"
#include "sim/supervisor/scheduler/descriptors.h"

/* Returns the network socket behind a descriptor of the thread's call, or NULL. */
struct sock *socket_calls_find(const struct thread *t, const struct descriptor *d);

/* These functions return a handler's result: see calls/calls.h. `type` includes the flags of
 * socket(). */
long socket_calls_open(struct thread *t, int family, int type, int protocol);
long socket_calls_bind(const struct thread *t, struct sock *s, struct region address);
long socket_calls_name(const struct thread *t, const struct sock *s, int of_peer,
                       struct region address);
long socket_calls_shutdown(struct sock *s, int copy, int how);
long socket_calls_receive(struct thread *t, const struct transfer *x, const struct descriptor *d,
                          struct sock *s);
long socket_calls_send(struct thread *t, const struct transfer *x, const struct descriptor *d,
                       struct sock *s);

/* Answers FIONREAD, SIOCOUTQ or SIOCOUTQNSD with a number of bytes, or -errno. */
int socket_calls_count(const struct sock *s, int copy, unsigned request);

/* Prepares sendfile or splice to or from a socket. Returns 0, or the result of the call. */
long socket_calls_prepare_copy(struct thread *t, struct sock *s, int copy, bool is_target);

#endif

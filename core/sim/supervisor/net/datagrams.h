/* datagrams.h - UDP, and the transfers of a netlink socket. A socket's datagrams wait in its queue,
 * and its pair is readable while it has any. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_DATAGRAMS_H
#define HEARSAY_SIM_SUPERVISOR_NET_DATAGRAMS_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/transfer.h"

/* Handles an arriving datagram, or a notice that a datagram was refused. */
void datagrams_take(const struct segment *g);

/* Handles all calls that write to a UDP or netlink socket. */
long datagrams_send(const struct thread *t, const struct transfer *x, struct sock *s, int copy);
/* Handles all calls that read from a UDP or netlink socket. */
long datagrams_receive(struct thread *t, const struct transfer *x, struct sock *s, int copy);

long datagrams_connect(const struct thread *t, struct sock *s, struct region address);

/* Sends the datagram that UDP_CORK or MSG_MORE has held back, if any. */
void datagrams_flush(struct sock *s);

#endif

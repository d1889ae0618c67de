/* ports.h - which socket has which port. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_PORTS_H
#define HEARSAY_SIM_SUPERVISOR_NET_PORTS_H

#include "sim/supervisor/net/sock.h"

/* Restarts the sequence of ephemeral ports, so that each run assigns the same ports. */
void ports_reset(void);

/* Returns whether another socket prevents `s` from binding to an address. */
bool ports_is_taken(const struct sock *s, uint32_t ip, int port);

/* Gives a socket a free port, unless it has one. Returns 0, or -errno. */
int ports_assign(struct sock *s);

/* Returns the listener for a SYN, or the socket for a datagram; or NULL. */
struct sock *ports_receiver_of(const struct segment *g);

#endif

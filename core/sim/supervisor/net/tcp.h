/* tcp.h - the life of a TCP socket: its segments, its timers, and its close. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_TCP_H
#define HEARSAY_SIM_SUPERVISOR_NET_TCP_H

#include "sim/supervisor/net/sock.h"

/* Handles an incoming TCP segment. */
void tcp_take(const struct segment *g);

/* Moves a socket's bytes between its pair and the network, and runs its timers that are due. */
void tcp_pump(struct sock *s);

/* Returns the time at which tcp_pump must run again for this socket. */
int64_t tcp_due(const struct sock *s);

/* Plans the next keep-alive probe. Call it when the options have changed. */
void tcp_keep_alive(struct sock *s);

#endif

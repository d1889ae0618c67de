/* tcp.h - the life of a TCP socket: its segments, its timers, and its close. */
#ifndef HEARSAY_SUPERVISOR_NET_TCP_H
#define HEARSAY_SUPERVISOR_NET_TCP_H

#include "supervisor/net/sock.h"

/* Takes a segment of TCP. */
void tcp_take(const struct segment *g);

/* Moves a socket's bytes on, and does what is due. */
void tcp_pump(struct sock *s);

/* When that must happen again. */
int64_t tcp_due(const struct sock *s);

/* Plans the next keep-alive probe. Call it when the options have changed. */
void tcp_keep_alive(struct sock *s);

#endif

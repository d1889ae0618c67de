/* handshake.h - opens a connection in three steps, as TCP does. A client needs only two, since none
 * of its segments is lost or repeated. */
#ifndef HEARSAY_SUPERVISOR_NET_HANDSHAKE_H
#define HEARSAY_SUPERVISOR_NET_HANDSHAKE_H

#include "supervisor/net/sock.h"

/* Begins to connect a socket that has its addresses. */
void handshake_begin(struct sock *s, int copy);

void handshake_take_syn(const struct segment *g);

/* Opens a connection whose peer has answered with this segment. */
void handshake_finish(struct sock *s, const struct segment *g);

/* Lets the listener accept an open connection. */
void handshake_offer(struct sock *s);

/* Call it at s->retry_at. It sends again, or gives up. */
void handshake_retry(struct sock *s);

/* The connection that has waited longest for a listener's accept, or NULL. */
struct sock *handshake_first_waiting(const struct sock *listener);

/* Ends a listener, and resets the connections that wait for it. */
void handshake_stop_listening(struct sock *listener);

#endif

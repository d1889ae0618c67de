/* handshake.h - opens a connection in three steps, as TCP does. A client of the simulation needs
 * only two steps, since its segments are never lost or repeated. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_HANDSHAKE_H
#define HEARSAY_SIM_SUPERVISOR_NET_HANDSHAKE_H

#include "sim/supervisor/net/sock.h"

/* Begins to connect a socket that has its addresses. */
void handshake_begin(struct sock *s, int copy);

void handshake_take_syn(const struct segment *g);

/* Opens a connection whose peer has answered with this segment. */
void handshake_finish(struct sock *s, const struct segment *g);

/* Puts an open connection into its listener's accept queue. */
void handshake_offer(struct sock *s);

/* Sends the handshake's segment again, or gives up. Call this at s->retry_at. */
void handshake_retry(struct sock *s);

/* Returns the connection that has waited longest for a listener's accept, or NULL. */
struct sock *handshake_first_waiting(const struct sock *listener);

/* Ends a listener, and resets the connections that wait for it. */
void handshake_stop_listening(struct sock *listener);

#endif

/* outflow.h - the stream that a connection sends: a window, and retransmission as in RFC 6298.
 *
 * There is no congestion control. Only a time-out causes a retransmission, and then all
 * unacknowledged segments are sent again. Nothing is lost on the way to a client, so clients
 * acknowledge nothing. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_OUTFLOW_H
#define HEARSAY_SIM_SUPERVISOR_NET_OUTFLOW_H

#include "sim/supervisor/net/sock.h"

/* Moves the bytes that the program has written from the pair into s->out. It stops when the send
 * buffer is full, unless `takes_all` is set. */
void outflow_collect(struct sock *s, int takes_all);

/* Sends what the peer has room for. */
void outflow_transmit(struct sock *s);

/* Applies the acknowledgement and the window limit of an arriving segment. */
void outflow_take_ack(struct sock *s, const struct segment *g);

/* Takes a measured round trip into account for the time-out. */
void outflow_note_round_trip(struct sock *s, int64_t ns);

/* Returns the time-out of a first retransmission. */
int64_t outflow_usual_timeout(const struct outflow *o);

/* Doubles the time-out, and sets s->retry_at. */
void outflow_back_off(struct sock *s);

/* Retransmits the unacknowledged bytes, or gives up. Call this at s->retry_at. */
void outflow_retry(struct sock *s);

/* Returns whether outflow_transmit would send bytes. */
bool outflow_has_unsent(const struct sock *s);

#endif

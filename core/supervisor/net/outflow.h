/* outflow.h - the stream that a connection sends: a window, and retransmission as in RFC 6298.
 *
 * There is no congestion control. Only a time-out repeats a segment, and then all that are not
 * acknowledged. Nothing is lost on the way to a client, so clients acknowledge nothing. */
#ifndef HEARSAY_SUPERVISOR_NET_OUTFLOW_H
#define HEARSAY_SUPERVISOR_NET_OUTFLOW_H

#include "supervisor/net/sock.h"

/* Takes what the program has written into the pair, as far as there is room; or all of it. */
void outflow_collect(struct sock *s, int takes_all);

/* Sends what the peer has room for. */
void outflow_transmit(struct sock *s);

/* Takes the acknowledgement and the limit of a segment. */
void outflow_take_ack(struct sock *s, const struct segment *g);

/* Takes a measured round trip into account for the time-out. */
void outflow_note_round_trip(struct sock *s, int64_t ns);

/* The time-out of a first retransmission. */
int64_t outflow_usual_timeout(const struct outflow *o);

/* Doubles the time-out, and sets s->retry_at. */
void outflow_back_off(struct sock *s);

/* Call it at s->retry_at. It sends again, or gives up. */
void outflow_retry(struct sock *s);

/* Whether outflow_transmit would send bytes. */
int outflow_has_unsent(const struct sock *s);

#endif

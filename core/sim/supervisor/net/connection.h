/* connection.h - what all parts of TCP share: the segments and the end of a connection. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_CONNECTION_H
#define HEARSAY_SIM_SUPERVISOR_NET_CONNECTION_H

#include "sim/supervisor/net/sock.h"

/* Returns the position in the peer's stream up to which the socket has room: the end of its receive
 * window. */
int64_t connection_limit(const struct sock *s);

/* Sends the peer a segment, which also acknowledges what has arrived. */
void connection_send(struct sock *s, enum segment_kind kind, int64_t seq, struct slice data);

/* Sends the peer a segment without data. */
void connection_send_empty(struct sock *s, enum segment_kind kind);

/* Answers a segment that no socket wants with a reset. */
void connection_refuse(const struct segment *g);

/* Ends a connection without telling the peer. The program can read what has arrived, and then gets
 * `error`, unless that is 0. */
void connection_end(struct sock *s, int error);

/* Ends a connection with a reset, and treats the socket as closed by the program. */
void connection_abort(struct sock *s);

#endif

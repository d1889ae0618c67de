/* connection.h - what all parts of TCP share: the segments and the end of a connection. */
#ifndef HEARSAY_SUPERVISOR_NET_CONNECTION_H
#define HEARSAY_SUPERVISOR_NET_CONNECTION_H

#include "supervisor/net/sock.h"

/* The place up to which it has room for the peer's stream. */
int64_t connection_limit(const struct sock *s);

/* Sends the peer a segment, which also acknowledges what has arrived. */
void connection_send(struct sock *s, enum segment_kind kind, int64_t seq, struct slice data);

/* The same for one without data. */
void connection_send_empty(struct sock *s, enum segment_kind kind);

/* Answers a segment that no socket wants with a reset. */
void connection_refuse(const struct segment *g);

/* Ends it silently. The program can read what has arrived, and then gets the error, if any. */
void connection_end(struct sock *s, int error);

/* Ends it with a reset. The program has closed it. */
void connection_abort(struct sock *s);

#endif

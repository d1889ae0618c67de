/* inflow.h - the stream that a connection receives: segments are put in order, acknowledged, and
 * handed to the program. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_INFLOW_H
#define HEARSAY_SIM_SUPERVISOR_NET_INFLOW_H

#include "sim/supervisor/net/sock.h"

/* Takes a segment with data, or a FIN. */
void inflow_take(struct sock *s, const struct segment *g);

/* Moves what has arrived into the pair, as far as there is room. */
void inflow_deliver(struct sock *s);

/* Returns whether more bytes may arrive for the program. */
bool inflow_expects_more(const struct sock *s);

/* Returns the bytes that the program could read now. */
int inflow_unread(const struct sock *s, int copy);

/* Leaves the pair readable only if it has SO_RCVLOWAT bytes. Call it after a read. */
void inflow_apply_low_water(struct sock *s, int copy);

#endif

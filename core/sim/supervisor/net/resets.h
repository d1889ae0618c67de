/* resets.h - resets the node's TCP connections, as a proxy or firewall does after losing its state.
 * Both ends get ECONNRESET.
 *
 * A reset replaces a reply, so the request has been executed, but its sender cannot know that. A
 * reply is any data from the side that accepted the connection. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_RESETS_H
#define HEARSAY_SIM_SUPERVISOR_NET_RESETS_H

#include "sim/supervisor/net/sock.h"

/* From now on, each open connection loses its next reply. A connection that opens later loses one
 * of its first few replies, so that a retry can succeed. */
void resets_begin(void);

/* Resets the connections that were open at resets_begin, and have had no reply since. */
void resets_apply_to_idle(void);

void resets_end(void);

/* Call this when a reply is about to leave or reach a socket. Returns whether the connection was
 * reset instead. */
int resets_take_reply(struct sock *s);

#endif

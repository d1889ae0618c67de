/* resets.h - resets the node's TCP connections, as a proxy or a firewall does that has lost its
 * state. Both ends get ECONNRESET.
 *
 * A reset takes the place of a reply, so the request has been done and its sender cannot know. A
 * reply is what the side sends that has accepted the connection. */
#ifndef HEARSAY_SUPERVISOR_NET_RESETS_H
#define HEARSAY_SUPERVISOR_NET_RESETS_H

#include "supervisor/net/sock.h"

/* From now on, each connection that is open loses its next reply. One that opens later loses one
 * of its first few, so that a retry can succeed. */
void resets_begin(void);

/* Resets the connections that were open at resets_begin, and have had no reply since. */
void resets_apply_to_idle(void);

void resets_end(void);

/* A reply is about to leave a socket, or to reach it. Returns whether a reset took its place. */
int resets_take_reply(struct sock *s);

#endif

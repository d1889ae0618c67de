/* net.h - TCP and UDP over IPv4 for a server, between the nodes and clients of the simulation.
 *
 * The program never gets a real network socket (pair.h). What it sends travels as messages of the
 * simulator (segment.h). This code acts as the node's kernel, so it keeps running while the program
 * is paused, and after the program was killed.
 *
 * It differs from Linux in these ways, without a warning:
 *
 * - TCP has no congestion control, no Nagle's algorithm and no TIME_WAIT. Bytes that arrive after
 *   shutdown(SHUT_RD) are dropped.
 * - TCP buffers about 450 KiB at each end. SO_SNDBUF and SO_RCVBUF can lower that to 64 KiB, and
 *   cannot raise it.
 * - poll shows no POLLHUP on a socket that is not connected yet, and shows POLLIN in place of
 *   POLLERR after a refused datagram.
 * - /proc/net has only tcp and udp, which is enough for ss. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_NET_H
#define HEARSAY_SIM_SUPERVISOR_NET_NET_H

#include "sim/supervisor/tracee/node.h"

/* Forgets all sockets without notifying their peers, as a power failure does. */
void net_reset(bool is_new_run);

/* Takes a message of the simulator. Returns whether it is a segment. */
int net_take(struct slice line);

/* Sends what the program has written, passes on what has arrived, and runs the timers. It sets
 * node.must_poll if a descriptor may have become ready. */
void net_pump(void);

/* Returns the time at which net_pump must run again. */
int64_t net_due(void);

#endif

/* interfaces.h - what a program learns of its host: the node's name, and two interfaces. `lo` has
 * 127.0.0.1, and `eth0` has the node's address. The list of routes is empty. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_INTERFACES_H
#define HEARSAY_SIM_SUPERVISOR_NET_INTERFACES_H

#include "sim/supervisor/net/sock.h"

enum { INTERFACE_LOOPBACK = 1, INTERFACE_ETHERNET, INTERFACES = 2 };

/* Returns the name for an index, or "". */
const char *interfaces_name(int index);

/* Returns the index of the interface that has an address, or leads to it. */
int interfaces_index_of(uint32_t ip);

/* Returns the size of the largest packet to an address. */
int interfaces_mtu_to(uint32_t ip);

/* Queues the answer to a request on a netlink socket. Returns 0, or -errno. */
int interfaces_answer(struct sock *s, struct slice request);

/* Handles an ioctl about interfaces. */
long interfaces_ioctl(const struct thread *t, unsigned request, long at);

long call_uname(struct thread *t);

#endif

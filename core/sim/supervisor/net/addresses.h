/* addresses.h - socket addresses and other values in the program's memory. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_ADDRESSES_H
#define HEARSAY_SIM_SUPERVISOR_NET_ADDRESSES_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/region.h"

#include <netinet/in.h>

struct address {
  uint32_t ip;
  int port; /* for netlink, the socket's number */
};

/* Reads a struct sockaddr_in. Returns 0, or -errno. */
int addresses_read(const struct thread *t, struct region from, struct address *a);

/* Returns whether an address has AF_UNSPEC, with which connect ends a connection. */
bool addresses_is_unspecified(const struct thread *t, struct region from);

struct sockaddr_in addresses_encode(struct address a);

/* Checks that a socket can send to an address. An IP address of 0 is replaced with an address of
 * the node itself. Returns 0, or -errno. An unknown host also causes a warning. */
int addresses_route(const struct sock *s, struct address *to);

/* Stores an address in the family of a socket, as region_write_address does. Returns 0, or -errno. */
int addresses_write(const struct thread *t, const struct sock *s, struct region to,
                    struct address a);

#endif

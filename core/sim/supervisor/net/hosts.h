/* hosts.h - the names and IPv4 addresses of the simulation. All lie in 127.0.0.0/8.
 *
 *   127.0.x.x   the node itself, and only for its own programs
 *   127.1.0.i   the i-th node, from 1
 *   127.2.0.0+k the client called ck
 *
 * Addresses are in the byte order of the processor. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_HOSTS_H
#define HEARSAY_SIM_SUPERVISOR_NET_HOSTS_H

#include "base/bytes.h"

/* Forgets all hosts. */
void hosts_reset(void);

/* Adds the next node, unless it is known. */
void hosts_add(struct slice name, bool is_self);

uint32_t hosts_own_address(void);

/* Returns the address of a node or a client that has sent a message; 0 for any other name. */
uint32_t hosts_address_of(struct slice name);

/* Returns the name at an address, valid until the next call; NULL if nobody is there. */
const char *hosts_name_of(uint32_t ip);

bool hosts_is_loopback(uint32_t ip); /* in 127.0.0.0/16 */
bool hosts_is_own(uint32_t ip);      /* loopback, or the node's own address */
bool hosts_is_client(uint32_t ip);

/* Returns the source address that an unbound socket uses to send to `dest`. */
uint32_t hosts_source_for(uint32_t dest);

#endif

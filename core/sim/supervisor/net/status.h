/* status.h - the state of sockets as Linux reports it, in TCP_INFO and /proc/net. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_STATUS_H
#define HEARSAY_SIM_SUPERVISOR_NET_STATUS_H

#include "sim/supervisor/net/sock.h"

/* Returns the most data that one packet of a connection would have. */
int status_segment_bytes(const struct sock *s);

/* Returns a struct tcp_info, which is valid until the next call. */
struct slice status_tcp_info(const struct sock *s);

/* Writes the rows of /proc/net/tcp or /proc/net/udp. */
void status_write_rows(int fd, enum sock_type type);

#endif

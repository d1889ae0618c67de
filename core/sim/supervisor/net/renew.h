/* renew.h - Linux lets a program use a TCP socket again after a connect that failed. Its pair has
 * hung up for good, so the program gets a new socket in its place. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_RENEW_H
#define HEARSAY_SIM_SUPERVISOR_NET_RENEW_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/scheduler/descriptors.h"

/* Replaces `old` with a new socket. The new socket keeps the options and the bound address, and
 * takes over the old socket's descriptors and epoll entries in the thread's process. */
void renew_socket(struct thread *t, const struct sock *old, const struct descriptor *d);

#endif

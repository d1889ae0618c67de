/* renew.h - Linux lets a program use a TCP socket again after a connect that failed. Its pair has
 * hung up for good, so the program gets a new socket in its place. */
#ifndef HEARSAY_SUPERVISOR_NET_RENEW_H
#define HEARSAY_SUPERVISOR_NET_RENEW_H

#include "supervisor/net/sock.h"
#include "supervisor/scheduler/descriptors.h"

/* The new socket keeps the options, the address of bind, and the descriptors and epoll entries that
 * the thread's process has of the old one. */
void renew_socket(struct thread *t, const struct sock *old, const struct descriptor *d);

#endif

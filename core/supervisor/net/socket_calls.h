/* socket_calls.h - finds the handler for a server's call on a network socket. */
#ifndef HEARSAY_SUPERVISOR_NET_SOCKET_CALLS_H
#define HEARSAY_SUPERVISOR_NET_SOCKET_CALLS_H

#include "supervisor/tracee/node.h"

#define CALL_NOT_NETWORK (-5002L)

/* Tries any call of a server. Returns as a handler does, or CALL_NOT_NETWORK. */
long socket_calls_try(struct thread *t);

#endif

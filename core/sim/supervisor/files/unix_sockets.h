/* unix_sockets.h - the sockets that the real kernel implements. Unix sockets work between the
 * processes of a node, and nothing leads out of it. Only a server can use other sockets: see
 * net/net.h.
 *
 * The address of a socket is one of the node's own files, or an abstract name: see handles.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_UNIX_SOCKETS_H
#define HEARSAY_SIM_SUPERVISOR_FILES_UNIX_SOCKETS_H

#include "sim/supervisor/requests/transfer.h"
#include "sim/supervisor/scheduler/descriptors.h"

/* Forgets the sockets of the last start. Their files stay, as after a crash. */
void unix_reset(void);

/* These functions return a handler's result: see calls/calls.h. */
long unix_socket(int family);
long unix_bind(const struct thread *t, const struct descriptor *d, struct region address);
long unix_connect(struct thread *t, const struct descriptor *d, struct region address);
long unix_listen(const struct descriptor *d);
long unix_accept(struct thread *t, const struct descriptor *d, struct region peer, int flags);
long unix_name(const struct thread *t, const struct descriptor *d, int of_peer,
               struct region address);
long unix_peer_credentials(const struct thread *t, const struct descriptor *d, struct region value);
long unix_receive(struct thread *t, const struct transfer *x, const struct descriptor *d);
long unix_send(struct thread *t, const struct transfer *x, const struct descriptor *d);

#endif

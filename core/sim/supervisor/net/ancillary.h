/* ancillary.h - the control messages of TCP and UDP, such as IP_PKTINFO. */
#ifndef HEARSAY_SIM_SUPERVISOR_NET_ANCILLARY_H
#define HEARSAY_SIM_SUPERVISOR_NET_ANCILLARY_H

#include "sim/supervisor/net/sock.h"
#include "sim/supervisor/requests/transfer.h"

/* Applies the control messages of a send to its datagram `g`. UDP_SEGMENT sets `split_bytes`, the
 * size of the pieces into which the datagram is split. Returns 0, or -errno. */
int ancillary_apply(const struct thread *t, const struct transfer *x, struct segment *g,
                    size_t *split_bytes);

/* Gives the receiver of a datagram the control messages that its options ask for. Returns 0, or
 * -EFAULT. */
int ancillary_report_datagram(const struct thread *t, const struct transfer *x,
                              const struct sock *s, const struct queued_segment *q, int flags);
/* Gives the reader of a TCP stream the control messages that its options ask for. Returns 0, or
 * -EFAULT. */
int ancillary_report_stream(const struct thread *t, const struct transfer *x, const struct sock *s,
                            int unread);

#endif

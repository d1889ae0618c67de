/* ancillary.h - the control messages of TCP and UDP, such as IP_PKTINFO. */
#ifndef HEARSAY_SUPERVISOR_NET_ANCILLARY_H
#define HEARSAY_SUPERVISOR_NET_ANCILLARY_H

#include "supervisor/net/sock.h"
#include "supervisor/requests/transfer.h"

/* Applies those of a send to its datagram, and to the size at which UDP_SEGMENT splits that. Returns
 * 0, or -errno. */
int ancillary_apply(const struct thread *t, const struct transfer *x, struct segment *g,
                    size_t *split_bytes);

/* These give a receiver the messages that its options ask for. They return 0, or -EFAULT. */
int ancillary_report_datagram(const struct thread *t, const struct transfer *x,
                              const struct sock *s, const struct queued_segment *q, int flags);
int ancillary_report_stream(const struct thread *t, const struct transfer *x, const struct sock *s,
                            int unread);

#endif

/* message.h - what sendmsg and recvmsg have beside the data: control messages, flags and an address. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_MESSAGE_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_MESSAGE_H

#include "sim/supervisor/requests/transfer.h"

#include <sys/socket.h>

enum { CONTROL_BYTES = 2048 };

/* Control messages, in the layout of cmsg(3). */
struct control {
  size_t length;
  alignas(struct cmsghdr) char bytes[CONTROL_BYTES];
};

struct control_item {
  int level, type;
  char *data; /* points into the struct control */
  size_t size;
};

/* Reads control messages from the program's memory. Returns 0, or -errno. */
int message_read_control(const struct thread *t, struct region from, struct control *c);

/* Reads the control message at *offset into `item`, and advances the offset. Returns 1, or 0 at the
 * end, or -EINVAL. */
int message_next_control(struct control *c, size_t *offset, struct control_item *item);

/* Appends a control message. `c` must have room for it. */
void message_add_control(struct control *c, int level, int type, const void *data, size_t size);

/* Gives a receiver the control messages that fit, and the flags. Returns 0, or -EFAULT. */
int message_write_control(const struct thread *t, const struct transfer *x, struct control *c,
                          int flags);

/* Returns a copy of a send with another address and other control messages. Either may be empty.
 * Pass the copy to transfer_complete before the next use of shared_pages_lend. */
struct transfer message_redirect_send(const struct transfer *x, struct slice address,
                                      struct slice control);

/* Returns a copy of a receive that stores the sender's address in the shared pages, and not in the
 * program's buffer. Pass the copy to transfer_complete. */
struct transfer message_redirect_receive(const struct transfer *x);

/* Completes a redirected receive: gives the program its flags, and returns the sender's address.
 * `control` receives the location of the control messages in the program's memory. */
struct slice message_end_receive(const struct thread *t, const struct transfer *x,
                                 struct region *control);

#endif

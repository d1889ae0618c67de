/* message.h - what sendmsg and recvmsg have beside the data: control messages, flags and an address. */
#ifndef HEARSAY_SUPERVISOR_REQUESTS_MESSAGE_H
#define HEARSAY_SUPERVISOR_REQUESTS_MESSAGE_H

#include "supervisor/requests/transfer.h"

#include <sys/socket.h>

enum { CONTROL_BYTES = 2048 };

/* Control messages, in the layout of cmsg(3). */
struct control {
  size_t length;
  _Alignas(struct cmsghdr) char bytes[CONTROL_BYTES];
};

struct control_item {
  int level, type;
  char *data; /* in the struct control */
  size_t size;
};

/* Reads them from the program. Returns 0, or -errno. */
int message_read_control(const struct thread *t, struct region from, struct control *c);

/* Takes the item at an offset, and moves that on. Returns 1; 0 at the end; or -EINVAL. */
int message_next_control(struct control *c, size_t *offset, struct control_item *item);

/* There must be room for the item. */
void message_add_control(struct control *c, int level, int type, const void *data, size_t size);

/* Gives a receiver the control messages that fit, and the flags. Returns 0, or -EFAULT. */
int message_write_control(const struct thread *t, const struct transfer *x, struct control *c,
                          int flags);

/* Returns a send that the kernel would do with another address and other control messages. Either
 * may be empty. It needs transfer_complete, and is valid until the shared pages are lent again. */
struct transfer message_redirect_send(const struct transfer *x, struct slice address,
                                      struct slice control);

/* The same for a receive, whose sender the kernel then tells only us. */
struct transfer message_redirect_receive(const struct transfer *x);

/* After that receive: gives the program its flags, and returns the sender. `control` gets the control
 * messages, which are in the program's memory. */
struct slice message_end_receive(const struct thread *t, const struct transfer *x,
                                 struct region *control);

#endif

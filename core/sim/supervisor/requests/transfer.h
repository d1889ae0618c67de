/* transfer.h - a read, a write, a send or a receive, whichever call has asked for it.
 *
 * The table of calls names a decoder for each such call. The handlers see only struct transfer. */
#ifndef HEARSAY_SIM_SUPERVISOR_REQUESTS_TRANSFER_H
#define HEARSAY_SIM_SUPERVISOR_REQUESTS_TRANSFER_H

#include "sim/supervisor/requests/buffers.h"
#include "sim/supervisor/requests/region.h"

enum { TRANSFER_AT_POSITION = -1 };

struct transfer {
  int fd;
  struct buffers buffers;
  off_t offset;      /* in a file, or TRANSFER_AT_POSITION */
  int file_flags;    /* such as RWF_DSYNC */
  bool has_shortcut; /* see scheduler/shortcuts.h */

  bool needs_socket;
  int flags;                      /* such as MSG_PEEK */
  struct region address, control; /* the peer's address, and the control messages */
  long flags_at;                  /* where to store the flags of a received message, or 0 */

  /* A batch, such as sendmmsg, has several messages. This transfer is the message with the index
   * t->batch.done. */
  struct {
    unsigned count;
    long result_at;  /* where to store this message's byte count; 0 if the call is not a batch */
    long timeout_at; /* the address of the whole batch's time-out, or 0 */
  } batch;

  long number, args[6]; /* a call with which the kernel would do just this transfer */
};

/* A decoder fills in a transfer from the arguments of a call. It returns 0, or -errno. */
typedef int transfer_decoder(const struct thread *t, const long args[6], struct transfer *x);

transfer_decoder decode_plain;        /* read, write */
transfer_decoder decode_plain_at;     /* pread64, pwrite64 */
transfer_decoder decode_vector;       /* readv, writev */
transfer_decoder decode_vector_at;    /* preadv, pwritev */
transfer_decoder decode_vector_flags; /* preadv2, pwritev2 */
transfer_decoder decode_sendto, decode_recvfrom;
transfer_decoder decode_message; /* sendmsg, recvmsg */
transfer_decoder decode_sendmmsg, decode_recvmmsg;

/* Decodes a call. Returns 0, or -errno. */
int transfer_decode(const struct thread *t, transfer_decoder *decode, long number,
                    const long args[6], struct transfer *x);

/* Returns the final result of a transfer, given the `result` of its handler. If that is
 * CALL_KERNEL, the kernel performs the transfer now. Any other result is returned unchanged. */
long transfer_complete(struct thread *t, const struct transfer *x, long result);

#endif

/* drops.h - the record of the messages that the network has dropped, each with its reason.
 *
 * The journal cannot tell a dropped message from one that is still waiting, since neither has an
 * arrival. So the network writes a line here for each dropped message up to the journal's highest
 * id, until this record exceeds JOURNAL_BYTES:
 *
 *   {"time":1500000,"id":42,"reason":"partition"}
 *
 * The time and the id are those of the journal. A duplicated message has two copies with one id, so
 * an id can be dropped twice, or be dropped and still arrive. */
#ifndef HEARSAY_SIM_NETWORK_DROPS_H
#define HEARSAY_SIM_NETWORK_DROPS_H

#include "base/bytes.h"

#include <stdint.h>

enum drop_reason {
  DROP_NONE,          /* the message is not dropped */
  DROP_PARTITION,     /* a cut or a wall separates the receiver from the sender */
  DROP_NETWORK_LOSS,  /* the random loss that the network has at all times */
  DROP_LOSS_FAULT,    /* the random loss of a fault */
  DROP_TARGETED,      /* a fault has picked this message */
  DROP_RECEIVER_DOWN, /* the receiving node is not running */
  DROP_SENDER_KILLED, /* the sender was killed before the message had left it */
  DROP_CLIENT_GONE    /* the client no longer waits for this reply */
};

/* Appends the line for one dropped message. On out of memory it appends nothing. */
void drops_write(struct bytes *record, int64_t time_us, uint64_t id, enum drop_reason reason);

#endif

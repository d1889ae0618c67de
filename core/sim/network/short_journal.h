/* short_journal.h - the message journal in the form that a run's page embeds.
 *
 * The journal has a line for each send and for each arrival, and both lines repeat the message. The
 * short form is a JSON array with a line for each message, in the order of sending. A line has the
 * send time, the sender, the receiver, the body, and then the arrival times or why it was dropped:
 *
 *   [[100,"n1","n2",{"type":"gossip"},300],           it arrived
 *   [120,"n1","n3",{"type":"gossip"},310,450],        it was duplicated
 *   [150,"n2","n3",{"type":"gossip"},"partition"],    no copy arrived, and the network dropped it
 *   [180,"n2","c1",{"messages":[1,2,3,"…"]}]]         it was still on its way
 *
 * Bodies are copied as text, without the spaces between tokens, and are not validated. In a message
 * to a client, a field's list of numbers is cut after 100 bytes, since the replies to reads would
 * otherwise fill the page. */
#ifndef HEARSAY_SIM_NETWORK_SHORT_JOURNAL_H
#define HEARSAY_SIM_NETWORK_SHORT_JOURNAL_H

#include "base/bytes.h"

struct journal_texts {
  struct slice events; /* the journal, as network.c writes it */
  struct slice drops;  /* the record of drops.h; lines of another form are ignored */
  int64_t start_us;    /* is subtracted from every time */
};

/* Appends the journal's short form to `out`. Returns 0 on success, -1 on out of memory, or else the
 * number of the journal's first malformed line, counted from 1. After a failure, `out` may hold
 * incomplete text. */
int64_t short_journal_write(struct bytes *out, const struct journal_texts *texts);

#endif

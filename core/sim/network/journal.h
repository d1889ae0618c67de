/* journal.h - writes the network's journal, with a line of JSON for each message that is sent or
 * received. It is private to this folder. */
#ifndef HEARSAY_SIM_NETWORK_JOURNAL_H
#define HEARSAY_SIM_NETWORK_JOURNAL_H

#include "sim/network/network_data.h"

enum { JOURNAL_BYTES = 40 << 20 }; /* the size at which the journal stops growing */

enum { JOURNAL_LONG_LINE_BYTES = 2000 };

static inline bool journal_is_long_request(const struct endpoint *src, struct slice line)
{
  return line.length > JOURNAL_LONG_LINE_BYTES && src->kind == ENDPOINT_CLIENT;
}

/* Adds an event to the fingerprint, and to the journal unless the journal is full. `what` is "send"
 * or "recv". `queued_us` is how long the message waits for its sender's link. */
void journal_record(struct network *n, const char *what, uint64_t id, const struct endpoint *src,
                    struct slice line, int64_t queued_us);

#endif

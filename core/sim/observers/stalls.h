/* stalls.h - records when messages between nodes were dropped. With this record we can split the
 * time that a value waited in a node into waiting after a drop, and ordinary waiting, such as for a
 * timer.
 *
 * A node is identified by its index, starting at 0. All times are those at which messages were
 * sent. Memory: 32 bytes for each dropped message. */
#ifndef HEARSAY_SIM_OBSERVERS_STALLS_H
#define HEARSAY_SIM_OBSERVERS_STALLS_H

#include "base/bytes.h"
#include "base/map.h"

/* A zeroed struct is valid and empty. */
struct stalls {
  struct bytes drops; /* private */
  struct map failing; /* private: the links that have delivered nothing since a drop */
};

void stalls_free(struct stalls *s);

/* Records a dropped message. `is_outage` is true if a partition blocked the message or its receiver
 * was down. It is false for any other cause, such as random loss or a killed sender. Returns 0, or
 * -1 on out of memory. */
[[nodiscard]] int stalls_drop(struct stalls *s, size_t from, size_t to, int64_t sent_us,
                              bool is_outage);

/* Records a delivered message, which ends a series of drops on its link. */
void stalls_deliver(struct stalls *s, size_t from, size_t to, int64_t sent_us);

/* Node `from` got a value at `got_us`, and forwarded it to `to` at `sent_us`. Returns how much of
 * that wait came after the first dropped message that may have delayed the value. Such a drop is:
 *
 * - a message from `from` to `to` during the wait, because it may have carried the value;
 * - a message between the two nodes, even before the wait, if that direction of the link first
 *   worked again during the wait. A node may back off, or wait for a request or an acknowledgement;
 * - any message to or from `from` that an outage dropped during the wait, because the value may
 *   have needed a detour.
 *
 * O(drops). */
int64_t stalls_duration_us(const struct stalls *s, size_t from, size_t to, int64_t got_us,
                           int64_t sent_us);

#endif

/* latency.h - draws the time at which a message arrives. */
#ifndef HEARSAY_SIM_NETWORK_LATENCY_H
#define HEARSAY_SIM_NETWORK_LATENCY_H

#include "sim/network/network_data.h"

int64_t latency_draw_us(const struct latency *l, struct rng *random);

/* Returns the arrival time of a new message between servers, including the delays that faults add.
 * `left_us` is the time at which the message leaves its sender. */
int64_t latency_due_us(struct network *n, struct endpoint *src, const struct endpoint *dest,
                       int64_t left_us);

/* Returns the arrival time of a new message from or to a client. The delay is drawn from the sender
 * and the send time alone, so the draw stays the same when the shrinker removes other requests. */
int64_t latency_client_due_us(struct endpoint *src, const struct endpoint *dest);

#endif

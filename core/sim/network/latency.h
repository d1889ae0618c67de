/* latency.h - draws the time at which a message arrives. */
#ifndef HEARSAY_SIM_NETWORK_LATENCY_H
#define HEARSAY_SIM_NETWORK_LATENCY_H

#include "sim/network/network_data.h"

int64_t latency_draw_us(const struct latency *l, struct rng *random);

/* Returns the arrival time of a new message between servers, faults included. */
int64_t latency_due_us(struct network *n, struct endpoint *src, const struct endpoint *dest,
                       int64_t left_us);

/* The same for a message from or to a client. Its delay depends only on its sender and its time, so
 * it stays when the shrinker takes other requests away. */
int64_t latency_client_due_us(struct endpoint *src, const struct endpoint *dest);

#endif

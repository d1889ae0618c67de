/* links.h - a network in which links differ: regions, latencies, jitter, loss and bandwidth.
 *
 * A message first waits for its sender's earlier messages, then takes its size over the sender's
 * bandwidth to leave, and then travels for the latency of its link. If the receiver has a bandwidth
 * too, it takes the bytes as they come, after those of messages that began to arrive earlier. So
 * the slower side decides how long a message takes. */
#ifndef HEARSAY_SIM_NETWORK_LINKS_H
#define HEARSAY_SIM_NETWORK_LINKS_H

#include "base/map.h"
#include "base/rng.h"

#include <stdint.h>

/* One direction of a connection, which passes one message at a time. */
struct lane {
  double bytes_per_us; /* 0: any number */
  double free_us;      /* when its last message has passed */
};

/* How one endpoint is connected. All zeroes: in no region, and with any bandwidth. */
struct uplink {
  size_t region; /* from 1 */
  struct lane out, in;
};

/* All zeroes is a network that adds nothing. */
struct links {
  size_t regions;
  int64_t *between_us; /* the latency from region a to b is at (a - 1) * regions + b - 1 */
  struct map own_us;   /* latencies of single links, which come before those of regions */
  int64_t jitter_us;   /* each message takes from 0 to this much longer */
  double loss;         /* a probability */
  struct rng random;
};

void links_free(struct links *l);

/* Makes room for the latencies between regions. Returns 0, or -1 on out of memory. */
int links_set_regions(struct links *l, size_t count);

/* Names the link from one endpoint to another by their indexes. */
static inline uint64_t links_key(size_t src, size_t dest)
{
  return (uint64_t)src << 32 | dest;
}

/* Sets the latency of one link, up to 2^31 - 2. Returns 0, or -1 on out of memory. */
int links_set_latency(struct links *l, uint64_t key, int64_t latency_us);

/* The latency of a link without jitter, or -1 if neither it nor its regions have one. */
int64_t links_latency_us(const struct links *l, uint64_t key, const struct uplink *src,
                         const struct uplink *dest);

/* Draws the jitter of a message. */
int64_t links_jitter_us(struct links *l);

/* Draws whether a message is lost. */
int links_lose(struct links *l);

/* Queues a message in a lane. Returns when its last byte has passed. */
int64_t links_pass_us(struct lane *lane, int64_t now_us, uint64_t bytes);

#endif

/* links.h - a network in which links differ: regions, latencies, jitter, loss and bandwidth.
 *
 * A message queues behind its sender's earlier messages, takes size / bandwidth to send, and then
 * travels for the latency of its link. If the receiver's bandwidth is limited too, the message also
 * queues there, behind the messages that began to arrive earlier. Sending and receiving overlap, so
 * the slower side decides how long a message takes. */
#ifndef HEARSAY_SIM_NETWORK_LINKS_H
#define HEARSAY_SIM_NETWORK_LINKS_H

#include "base/map.h"
#include "base/rng.h"

#include <stdint.h>

/* One direction of a connection, which passes one message at a time. */
struct lane {
  double bytes_per_us; /* the bandwidth; 0 for no limit */
  double free_us;      /* when the last queued message will have passed */
};

/* How one endpoint is connected. A zeroed struct is in no region, and has unlimited bandwidth. */
struct uplink {
  size_t region; /* starts at 1; 0 for none */
  struct lane out, in;
};

/* A zeroed struct adds no latency, jitter or loss. */
struct links {
  size_t regions;
  int64_t *between_us; /* the latency from region a to b is at (a - 1) * regions + b - 1 */
  struct map own_us;   /* latencies of single links, which override those of regions */
  int64_t jitter_us;   /* each message takes from 0 to this much longer */
  double loss;         /* the probability that a message is lost */
  struct rng random;
};

void links_free(struct links *l);

/* Makes room for the latencies between regions. Returns 0, or -1 on out of memory. */
[[nodiscard]] int links_set_regions(struct links *l, size_t count);

/* Returns the key of the link from one endpoint to another, given their indexes. */
static inline uint64_t links_key(size_t src, size_t dest)
{
  return (uint64_t)src << 32 | dest;
}

/* Sets the latency of one link. The latency must be at most 2^31 - 2 microseconds. Returns 0, or -1
 * on out of memory. */
[[nodiscard]] int links_set_latency(struct links *l, uint64_t key, int64_t latency_us);

/* Returns the latency of a link without jitter: its own latency, or else the latency between its
 * regions. Returns -1 if neither is set. */
int64_t links_latency_us(const struct links *l, uint64_t key, const struct uplink *src,
                         const struct uplink *dest);

/* Returns a random jitter for one message. */
int64_t links_jitter_us(struct links *l);

/* Decides at random whether one message is lost. */
int links_lose(struct links *l);

/* Queues a message in a lane. Returns the time at which its last byte will have passed. */
int64_t links_pass_us(struct lane *lane, int64_t now_us, uint64_t bytes);

#endif

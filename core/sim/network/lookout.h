/* lookout.h - notices unusual messages, so that a fault can be injected right after such a message.
 *
 * It knows nothing about the protocol. The longer a node has not sent a message of some shape
 * (shape.h), the more likely its next such message is reported, as a "sighting". So a node that has
 * just voted or become the leader is reported at once, and steady traffic only now and then. */
#ifndef HEARSAY_SIM_NETWORK_LOOKOUT_H
#define HEARSAY_SIM_NETWORK_LOOKOUT_H

#include "sim/network/network.h"

enum { LOOKOUT_SIGHTINGS = 8 };

struct sighting {
  const struct endpoint *src, *dest;
  uint64_t shape;
};

/* A zeroed struct is a lookout that has not started. */
struct lookout {
  /* The owner reads these and resets `count`. While the array is full, further sightings are
   * dropped. */
  struct sighting sightings[LOOKOUT_SIGHTINGS];
  size_t count;
  struct event *alarm; /* NULL, or an event that the next sighting schedules, once */

  /* private */
  int64_t gap_us;
  struct rng random;
  struct map last_ms; /* when each sender last sent each shape */
};

/* Starts to watch the messages that nodes send to nodes and services. A message is always reported
 * if its sender has not sent that shape for `gap_us`. Steady traffic is reported once per `gap_us`
 * on average. */
void lookout_start(struct lookout *l, struct network *n, int64_t gap_us);

void lookout_free(struct lookout *l);

#endif

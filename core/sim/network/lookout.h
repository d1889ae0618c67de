/* lookout.h - notices unusual messages, so that a fault can be injected right after such a message.
 *
 * The lookout knows nothing about the protocol. It groups messages by shape, which is roughly their
 * type and field names (shape.h). The longer a node has not sent a shape, the more likely its next
 * message of that shape is reported as a "sighting". So a node's first vote is reported at once,
 * but a heartbeat only now and then. */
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
  /* The unusual messages so far. The caller reads them and resets `count`. While the array is full,
   * further sightings are dropped. */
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

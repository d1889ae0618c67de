/* tap.h - records every message that a node sends, so that an adversary can decide whether to delay
 * or drop it. */
#ifndef HEARSAY_SIM_NETWORK_TAP_H
#define HEARSAY_SIM_NETWORK_TAP_H

#include "sim/network/network.h"

enum { TAP_KIND_BYTES = 48 };

struct tapped {
  const struct endpoint *src, *dest;
  uint64_t shape;            /* see shape.h */
  char kind[TAP_KIND_BYTES]; /* zero-terminated; empty if the kind does not fit */
};

/* A zeroed struct is a tap that has not started. */
struct tap {
  struct bytes messages; /* an array of struct tapped, which the owner reads and empties */
  struct event *alarm;   /* NULL, or an event that the next message schedules, once */
};

void tap_start(struct tap *t, struct network *n);

/* Stops recording, and discards the recorded messages. */
void tap_stop(struct tap *t, struct network *n);

#endif

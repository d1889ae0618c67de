/* holds.h - keeps messages back on their way, and delivers them later.
 *
 * A hold catches messages when they arrive, so it also catches those that were under way when it
 * began. */
#ifndef HEARSAY_SIM_NETWORK_HOLDS_H
#define HEARSAY_SIM_NETWORK_HOLDS_H

#include "sim/network/network.h"

enum hold_kind {
  HOLD_ALL,   /* keeps every message */
  HOLD_FIRST, /* keeps the first message; later ones overtake it */
  HOLD_COPY,  /* keeps a copy of the first message */
  HOLD_DROP   /* loses the first message */
};

struct hold;

/* All zeroes is valid and empty. */
struct holds {
  struct hold *newest;
  uint64_t count; /* that have begun */
};

/* Begins to hold the messages from one endpoint to another. Unless `only` is empty, it holds only
 * those of that kind, see shape.h. Returns the number of the hold, from 1; or 0 on out of memory. */
uint64_t holds_begin(struct holds *h, struct endpoint *src, struct endpoint *dest,
                     enum hold_kind kind, struct slice only);

/* Returns how many messages the hold with this number has caught, and the id of the first. */
uint64_t holds_caught(const struct holds *h, uint64_t number, uint64_t *id);

/* Ends a hold, if there is one with this number. Its messages are due at once, in their order.
 * Returns 0, or -1 on out of memory. */
int holds_end(struct holds *h, uint64_t number);

void holds_free(struct holds *h);

#endif

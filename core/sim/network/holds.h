/* holds.h - lets a fault hold back the messages on a link, and deliver them later.
 *
 * A hold catches messages when they arrive, so it also catches messages that were in flight when
 * the hold began. */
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

/* A zeroed struct is valid and has no holds. */
struct holds {
  struct hold *newest;
  uint64_t count; /* how many holds have begun so far */
};

/* Starts to hold the messages from `src` to `dest`. A non-empty `only` limits the hold to messages
 * whose field "kind" (or else "type") has that value. Returns the number of the hold, starting at
 * 1; or 0 on out of memory. */
uint64_t holds_begin(struct holds *h, struct endpoint *src, struct endpoint *dest,
                     enum hold_kind kind, struct slice only);

/* Returns how many messages the hold with this number has caught. If it has caught any, sets *id to
 * the id of the first. */
uint64_t holds_caught(const struct holds *h, uint64_t number, uint64_t *id);

/* Ends the hold with this number, if it exists. The held messages arrive at once and in their
 * order, unless it is a HOLD_DROP. Returns 0, or -1 on out of memory. */
[[nodiscard]] int holds_end(struct holds *h, uint64_t number);

void holds_free(struct holds *h);

#endif

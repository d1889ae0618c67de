/* network_faults.h - cuts the links of the network, and decides which messages its faults hit. */
#ifndef HEARSAY_SIM_NETWORK_NETWORK_FAULTS_H
#define HEARSAY_SIM_NETWORK_NETWORK_FAULTS_H

#include "sim/network/network_data.h"

/* Makes `receiver` drop messages from `sender`. Cuts add up, and each network_mend undoes one.
 * Returns 0, or -1 on out of memory. */
int network_cut(struct network *n, const struct endpoint *receiver, const struct endpoint *sender);
void network_mend(struct network *n, const struct endpoint *receiver,
                  const struct endpoint *sender);

/* The messages that the cuts of a link have lost so far. */
uint64_t network_cut_losses(const struct endpoint *receiver, const struct endpoint *sender);

/* Ends all cuts, and removes all walls. */
void network_heal(struct network *n);

/* Whether faults leave the messages between two endpoints alone. */
static inline int network_is_spared(const struct endpoint *a, const struct endpoint *b)
{
  return a->is_spared && b->is_spared;
}

/* Returns whether a cut or a wall loses a message, and counts it. Out of memory costs the count. */
int network_is_cut(const struct endpoint *receiver, const struct endpoint *sender);

/* Draws whether a fault hits this message. */
int network_draw_fault(struct network *n, enum network_fault fault);

/* Whether a fault that has only some links is on between two endpoints. It counts a message. */
int network_is_weak(enum network_fault fault, const struct endpoint *src,
                    const struct endpoint *dest);

/* Draws whether a message between servers is lost at random, and returns the reason. */
enum drop_reason network_draw_loss(struct network *n, const struct endpoint *src,
                                   const struct endpoint *dest);

#endif

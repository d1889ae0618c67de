/* network_faults.h - cuts the links of the network, and decides which messages its faults hit. */
#ifndef HEARSAY_SIM_NETWORK_NETWORK_FAULTS_H
#define HEARSAY_SIM_NETWORK_NETWORK_FAULTS_H

#include "sim/network/network_data.h"

/* Makes `receiver` drop the messages from `sender`. A link can be cut several times, and stays cut
 * until every cut is undone. Returns 0, or -1 on out of memory. */
[[nodiscard]] int network_cut(struct network *n, const struct endpoint *receiver,
                              const struct endpoint *sender);

/* Undoes one network_cut of the link from `sender` to `receiver`. */
void network_mend(struct network *n, const struct endpoint *receiver,
                  const struct endpoint *sender);

/* Returns how many messages the cuts of a link have dropped so far. */
uint64_t network_cut_losses(const struct endpoint *receiver, const struct endpoint *sender);

/* Ends all cuts, and removes all walls. */
void network_heal(struct network *n);

/* Returns whether the messages between two endpoints are exempt from faults. */
static inline bool network_is_spared(const struct endpoint *a, const struct endpoint *b)
{
  return a->is_spared && b->is_spared;
}

/* Returns whether a cut or a wall drops a message, and counts the drop. On out of memory, the drop
 * may go uncounted. */
bool network_is_cut(const struct endpoint *receiver, const struct endpoint *sender);

/* Decides at random whether a fault affects a message, and counts the message if it does. */
int network_draw_fault(struct network *n, enum network_fault fault);

/* Returns whether a fault that is limited to some links is active on the link from `src` to `dest`.
 * If it is, the message is counted as affected. */
bool network_is_weak(enum network_fault fault, const struct endpoint *src,
                     const struct endpoint *dest);

/* Decides at random whether a message between servers is lost. Returns the reason, or DROP_NONE if
 * the message is not lost. */
enum drop_reason network_draw_loss(struct network *n, const struct endpoint *src,
                                   const struct endpoint *dest);

#endif

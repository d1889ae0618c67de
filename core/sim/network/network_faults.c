#include "sim/network/network_faults.h"

/* --- cuts ---------------------------------------------------------------- */

/* Returns the key of a link in the maps `cuts` and `cut_losses`. */
static uint64_t link_of(const struct endpoint *receiver, const struct endpoint *sender)
{
  return (uint64_t)receiver->index << 32 | sender->index;
}

int network_cut(struct network *n, const struct endpoint *receiver, const struct endpoint *sender)
{
  uint64_t link = link_of(receiver, sender);
  return map_set(&n->cuts, link, (void *)((uintptr_t)map_get(&n->cuts, link) + 1));
}

void network_mend(struct network *n, const struct endpoint *receiver, const struct endpoint *sender)
{
  uint64_t link = link_of(receiver, sender);
  uintptr_t count = (uintptr_t)map_remove(&n->cuts, link);
  if (count > 1)
    (void)map_set(&n->cuts, link, (void *)(count - 1)); /* cannot fail after the removal */
}

uint64_t network_cut_losses(const struct endpoint *receiver, const struct endpoint *sender)
{
  return (uintptr_t)map_get(&receiver->network->cut_losses, link_of(receiver, sender));
}

bool network_is_cut(const struct endpoint *receiver, const struct endpoint *sender)
{
  if (network_is_spared(receiver, sender))
    return false;
  struct network *n = receiver->network;
  const uint64_t link = link_of(receiver, sender);
  const bool has_cut = n->cuts.count > 0 && map_get(&n->cuts, link) != nullptr;
  if (has_cut)
    (void)map_set(&n->cut_losses, link, (void *)((uintptr_t)map_get(&n->cut_losses, link) + 1));
  return (n->walls.newest != nullptr && walls_block(&n->walls, receiver->index, sender->index)) ||
         has_cut;
}

void network_heal(struct network *n)
{
  map_free(&n->cuts);
  walls_free(&n->walls);
}

/* --- random faults ------------------------------------------------------- */

int network_draw_fault(struct network *n, enum network_fault fault)
{
  if (n->faults[fault] <= 0 || rng_unit(&n->fault_random[fault]) >= n->faults[fault])
    return 0;
  n->struck[fault]++;
  return 1;
}

bool network_is_weak(enum network_fault fault, const struct endpoint *src,
                     const struct endpoint *dest)
{
  return src != dest && walls_block(&src->network->weak[fault], dest->index, src->index);
}

/* Decides at random whether a loss fault drops a message between servers. */
static bool is_lost_by_fault(struct network *n, const struct endpoint *src,
                             const struct endpoint *dest)
{
  const bool is_peers = (src->kind == ENDPOINT_NODE || src->is_outside) &&
                        (dest->kind == ENDPOINT_NODE || dest->is_outside);
  if (n->weak[NETWORK_LOSS].newest != nullptr &&
      rng_unit(&n->fault_random[NETWORK_LOSS]) < n->weak_faults[NETWORK_LOSS] &&
      network_is_weak(NETWORK_LOSS, src, dest))
    return true;
  return network_draw_fault(n, NETWORK_LOSS) ||
         (is_peers && network_draw_fault(n, NETWORK_PEER_LOSS));
}

enum drop_reason network_draw_loss(struct network *n, const struct endpoint *src,
                                   const struct endpoint *dest)
{
  if (n->is_fast)
    return DROP_NONE;
  if (!network_is_spared(src, dest) && is_lost_by_fault(n, src, dest))
    return DROP_LOSS_FAULT;
  return links_lose(&n->links) ? DROP_NETWORK_LOSS : DROP_NONE;
}

#include "sim/network/latency.h"

#include "base/hash.h"
#include "sim/network/network_faults.h"

#include <math.h>

int64_t latency_draw_us(const struct latency *l, struct rng *random)
{
  double mean = (double)l->mean_us;
  switch (l->kind) {
  case LATENCY_UNIFORM:
    return (int64_t)(rng_unit(random) * 2 * mean);
  case LATENCY_EXPONENTIAL:
    return (int64_t)(-log(1 - rng_unit(random)) * mean);
  case LATENCY_CONSTANT:
    break;
  }
  return l->mean_us;
}

/* Returns when a new message leaves its sender's pipe. Messages keep their order in the pipe. For a
 * message between two nodes, the pipe sometimes stalls, like a process that waits for a CPU; many
 * races need such a stall. Messages from or to a service do not stall, because that would delay all
 * nodes for longer than in Maelstrom. */
static int64_t pass_pipe(struct network *n, struct endpoint *src, bool is_nodes)
{
  const double stalls = 0.02, long_part = 20, short_part = (1 - stalls * long_part) / (1 - stalls);
  const double part = !is_nodes ? 1 : rng_unit(&n->pipe_random) < stalls ? long_part : short_part;
  const struct latency l = {LATENCY_UNIFORM, (int64_t)((double)n->options.pipe_us * part)};
  const int64_t at_us = n->schedule->now_us + latency_draw_us(&l, &n->pipe_random);
  if (at_us > src->piped_us)
    src->piped_us = at_us;
  return src->piped_us;
}

/* A spike first raises the mean latency to at least this value, because multiplying a latency of
 * zero would have no effect. */
enum { SPIKE_BASE_US = 10000 };

int64_t latency_due_us(struct network *n, struct endpoint *src, const struct endpoint *dest,
                       int64_t left_us)
{
  const bool is_nodes = src->kind == ENDPOINT_NODE && dest->kind == ENDPOINT_NODE;
  if (n->is_fast)
    return pass_pipe(n, src, is_nodes);
  const bool is_exposed = !network_is_spared(src, dest);
  const int64_t link_us =
    links_latency_us(&n->links, links_key(src->index, dest->index), &src->uplink, &dest->uplink);
  const double stretch = 10, least = 100000;
  double us = (double)(link_us >= 0 ? link_us : latency_draw_us(&n->options.latency, &n->random));
  us += (double)links_jitter_us(&n->links);
  const bool is_spiked = is_exposed && network_is_weak(NETWORK_SPIKE, src, dest);
  const double spike = is_spiked ? n->weak_faults[NETWORK_SPIKE] : n->faults[NETWORK_SPIKE];
  if (spike > 0 && is_exposed) {
    const double missing = fmax(0, (double)(SPIKE_BASE_US - n->options.latency.mean_us));
    us = (us + missing) * (1 + spike);
    n->struck[NETWORK_SPIKE]++;
  }
  if (is_exposed && network_draw_fault(n, NETWORK_REORDER)) {
    double most = (double)(link_us >= 0 ? link_us : n->options.latency.mean_us) * stretch;
    us += rng_unit(&n->fault_random[NETWORK_REORDER]) * fmax(most, least);
  }
  const int64_t arrival_us = left_us + (int64_t)us;
  const int64_t least_us = pass_pipe(n, src, is_nodes);
  return arrival_us > least_us ? arrival_us : least_us;
}

int64_t latency_client_due_us(struct endpoint *src, const struct endpoint *dest)
{
  const int64_t now_us = src->network->schedule->now_us;
  if (src->delay_us == 0 || dest->kind != ENDPOINT_NODE)
    return now_us;
  struct rng random;
  const uint64_t lot = hash_u64((uint64_t)now_us / 1000) + src->index;
  rng_init(&random, src->network->options.seed ^ lot, "client latency");
  const int64_t at_us =
    now_us + latency_draw_us(&(struct latency){LATENCY_EXPONENTIAL, src->delay_us}, &random);
  if (at_us > src->piped_us)
    src->piped_us = at_us;
  return src->piped_us;
}

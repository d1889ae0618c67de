#include "sim/network/links.h"

#include <math.h>
#include <stdlib.h>

void links_free(struct links *l)
{
  free(l->between_us);
  map_free(&l->own_us);
}

int links_set_regions(struct links *l, size_t count)
{
  int64_t *between_us = calloc(count * count + 1, sizeof *between_us);
  if (between_us == nullptr)
    return -1;
  free(l->between_us);
  l->between_us = between_us;
  l->regions = count;
  return 0;
}

/* The map stores the latency plus one, because its values cannot be NULL. */
int links_set_latency(struct links *l, uint64_t key, int64_t latency_us)
{
  return map_set(&l->own_us, key, (void *)(uintptr_t)(latency_us + 1));
}

int64_t links_latency_us(const struct links *l, uint64_t key, const struct uplink *src,
                         const struct uplink *dest)
{
  const uintptr_t own = (uintptr_t)map_get(&l->own_us, key);
  if (own != 0)
    return (int64_t)own - 1;
  if (src->region == 0 || dest->region == 0 || src->region > l->regions ||
      dest->region > l->regions)
    return -1;
  return l->between_us[(src->region - 1) * l->regions + dest->region - 1];
}

int64_t links_jitter_us(struct links *l)
{
  return l->jitter_us > 0 ? (int64_t)rng_below(&l->random, (uint64_t)l->jitter_us + 1) : 0;
}

int links_lose(struct links *l)
{
  return l->loss > 0 && rng_unit(&l->random) < l->loss;
}

int64_t links_pass_us(struct lane *lane, int64_t now_us, uint64_t bytes)
{
  const double never_us = 1e18; /* a cap, so that the result fits an int64_t */
  if (lane->bytes_per_us <= 0)
    return now_us;
  const double start_us = fmax(lane->free_us, (double)now_us);
  lane->free_us = fmin(start_us + (double)bytes / lane->bytes_per_us, never_us);
  return (int64_t)lane->free_us;
}

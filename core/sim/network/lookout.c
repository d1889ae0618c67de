#include "sim/network/lookout.h"

#include "base/hash.h"
#include "sim/network/shape.h"

static void observe(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                    struct slice line)
{
  struct lookout *l = ctx;
  if (src->kind != ENDPOINT_NODE || dest->kind == ENDPOINT_CLIENT)
    return;
  struct schedule *schedule = src->network->schedule;
  const uint64_t shape = shape_of(line).hash, key = shape ^ hash_u64(src->index);
  /* The map stores milliseconds plus 1, which fit a 32-bit pointer and are never NULL. */
  const uintptr_t now_ms = (uintptr_t)(schedule->now_us / 1000) + 1;
  const uintptr_t last_ms = (uintptr_t)map_get(&l->last_ms, key);
  if (last_ms == now_ms || map_set(&l->last_ms, key, (void *)now_ms) != 0)
    return;
  if (last_ms != 0 && rng_unit(&l->random) * (double)l->gap_us >= (double)(now_ms - last_ms) * 1000)
    return;
  if (l->count < LOOKOUT_SIGHTINGS)
    l->sightings[l->count++] = (struct sighting){src, dest, shape};
  if (l->alarm != nullptr)
    schedule_at(schedule, l->alarm, schedule->now_us);
  l->alarm = nullptr;
}

void lookout_start(struct lookout *l, struct network *n, int64_t gap_us)
{
  l->gap_us = gap_us;
  if (n->observe != nullptr)
    return;
  rng_init(&l->random, n->options.seed, "lookout");
  n->observe = observe;
  n->observe_ctx = l;
}

void lookout_free(struct lookout *l)
{
  map_free(&l->last_ms);
}

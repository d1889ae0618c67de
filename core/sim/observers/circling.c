#include "sim/observers/circling.h"

#include "sim/observers/content.h"

constexpr uint64_t PERIOD_WEIGHT = 50000; /* a script needs about a fifth of a second for that */
constexpr uint64_t PERIOD_HOPS = 12; /* a period also lasts until each chain can repeat itself */
constexpr int64_t RISE_US = 250000;  /* the start of a load makes one rise, and not several */
constexpr int SUSPICIOUS_PERIODS = 4;
constexpr uint64_t HEAVY_BYTES_PER_US = 5; /* without latency, these are messages of about 1 kB */
constexpr uint64_t CROWDED_LINK = 3;

void circling_free(struct circling *c)
{
  map_free(&c->by_link);
  map_free(&c->seen);
}

/* The map has each count plus 1, since it cannot hold a null pointer. */
static uintptr_t count_on(const struct circling *c, uint64_t link)
{
  const uintptr_t stored = (uintptr_t)map_get(&c->by_link, link);
  return stored == 0 ? 0 : stored - 1;
}

void circling_add(struct circling *c, uint64_t link)
{
  const uintptr_t count = count_on(c, link) + 1;
  if (map_set(&c->by_link, link, (void *)(count + 1)) != 0)
    return;
  c->count++;
  if (c->count > c->period.peak)
    c->period.peak = c->count;
  if (count > c->period.link_peak)
    c->period.link_peak = count;
}

void circling_remove(struct circling *c, uint64_t link)
{
  const uintptr_t count = count_on(c, link);
  if (count > 0 && map_set(&c->by_link, link, (void *)count) == 0)
    c->count--;
}

static bool is_heavy(const struct circling_period *p, int64_t now_us)
{
  const uint64_t duration_us = (uint64_t)(now_us - p->start_us);
  return p->peak > 1 && p->shortest * p->messages / p->peak >= HEAVY_BYTES_PER_US * duration_us;
}

static bool is_storm(const struct circling_period *p, int64_t now_us)
{
  return 3 * p->repeated_weight >= 2 * p->weight &&
         (p->link_peak >= CROWDED_LINK || is_heavy(p, now_us));
}

static void end_period(struct circling *c, int64_t now_us)
{
  const uint64_t peak = c->period.peak;
  const bool has_risen = 5 * peak >= 6 * c->level && now_us >= c->next_rise_us;
  const bool has_fallen = 5 * peak < 4 * c->level;
  if (has_fallen)
    c->suspicious = 0;
  else if (c->suspicious == SUSPICIOUS_PERIODS)
    c->suspicious--; /* we have found no storm, and look again after another suspicious period */
  else if (has_risen || is_heavy(&c->period, now_us))
    c->suspicious++;
  if (has_risen || has_fallen)
    c->level = peak;
  if (has_risen)
    c->next_rise_us = now_us + RISE_US;
  c->period = (struct circling_period){};
  map_free(&c->seen);
}

static void read_message(struct circling *c, uint64_t link, struct slice line)
{
  const size_t before = c->seen.count;
  if (map_set(&c->seen, content_on_link(content_hash(line), link), c) == 0 &&
      c->seen.count == before)
    c->period.repeated_weight += content_weight(line);
}

bool circling_see(struct circling *c, uint64_t link, struct slice line, int64_t now_us)
{
  struct circling_period *p = &c->period;
  if (p->messages++ == 0)
    p->start_us = now_us;
  if (p->messages == 1 || line.length < p->shortest)
    p->shortest = line.length;
  p->weight += content_weight(line);
  if (c->suspicious == SUSPICIOUS_PERIODS)
    read_message(c, link, line);
  if (p->weight < PERIOD_WEIGHT || p->messages < PERIOD_HOPS * p->peak)
    return false;
  const bool has_storm = is_storm(p, now_us);
  end_period(c, now_us);
  return has_storm;
}

#include "sim/observers/circling.h"

#include "sim/observers/content.h"

constexpr uint64_t PERIOD_WEIGHT = 25000; /* a script needs about a tenth of a second for that */
constexpr uint64_t PERIOD_HOPS = 12; /* a period also lasts until each chain can repeat itself */
constexpr int64_t RISE_US = 250000;  /* the start of a load makes one rise, and not several */
constexpr int SUSPICIOUS_PERIODS = 4;
constexpr uint64_t HEAVY_BYTES_PER_US = 5; /* without latency, these are messages of about 1 kB */

void circling_free(struct circling *c)
{
  map_free(&c->by_pair);
  map_free(&c->seen);
}

/* Returns the same key for both directions of a link. */
static uint64_t pair_of(uint64_t link)
{
  const uint64_t back = link << 32 | link >> 32;
  return link < back ? link : back;
}

/* The map has each count plus 1, since it cannot hold a null pointer. */
static uintptr_t count_on(const struct circling *c, uint64_t link)
{
  const uintptr_t stored = (uintptr_t)map_get(&c->by_pair, pair_of(link));
  return stored == 0 ? 0 : stored - 1;
}

void circling_add(struct circling *c, uint64_t link)
{
  const uintptr_t count = count_on(c, link) + 1;
  if (map_set(&c->by_pair, pair_of(link), (void *)(count + 1)) != 0)
    return;
  c->count++;
  if (c->count > c->period.peak)
    c->period.peak = c->count;
  if (count > c->period.pair_peak)
    c->period.pair_peak = count;
}

void circling_remove(struct circling *c, uint64_t link)
{
  const uintptr_t count = count_on(c, link);
  if (count > 0 && map_set(&c->by_pair, pair_of(link), (void *)count) == 0)
    c->count--;
}

static bool is_heavy(const struct circling_period *p, int64_t now_us)
{
  const uint64_t duration_us = (uint64_t)(now_us - p->start_us);
  return p->peak > 1 && p->shortest * p->messages / p->peak >= HEAVY_BYTES_PER_US * duration_us;
}

static enum circling_sign judge_period(const struct circling *c, int64_t now_us)
{
  const struct circling_period *p = &c->period;
  if (3 * p->repeated_weight < 2 * p->weight)
    return CIRCLING_HARMLESS;
  if (c->rises == SUSPICIOUS_PERIODS && p->pair_peak > 2 * c->first_pair_peak)
    return CIRCLING_STORM;
  if (c->heavy_periods == SUSPICIOUS_PERIODS && is_heavy(p, now_us) && !p->has_reply)
    return CIRCLING_TOO_HEAVY;
  return CIRCLING_HARMLESS;
}

static void end_period(struct circling *c, int64_t now_us)
{
  const uint64_t peak = c->period.peak;
  const bool has_risen = 5 * peak >= 6 * c->level && now_us >= c->next_rise_us;
  const bool has_fallen = 5 * peak < 4 * c->level;
  if (has_fallen)
    c->rises = 0;
  else if (c->rises == SUSPICIOUS_PERIODS && !has_risen)
    c->rises--; /* we have found no storm, and look again after another rise */
  else if (c->rises < SUSPICIOUS_PERIODS && has_risen && c->rises++ == 0)
    c->first_pair_peak = c->period.early_pair_peak;
  if (has_fallen || c->heavy_periods == SUSPICIOUS_PERIODS)
    c->heavy_periods = 0;
  else if (is_heavy(&c->period, now_us))
    c->heavy_periods++;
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
  c->period.has_reply = c->period.has_reply || content_is_reply(line);
  if (map_set(&c->seen, content_on_link(content_hash(line), link), c) == 0 &&
      c->seen.count == before)
    c->period.repeated_weight += content_weight(line);
}

enum circling_sign circling_see(struct circling *c, uint64_t link, struct slice line,
                                int64_t now_us)
{
  struct circling_period *p = &c->period;
  if (p->messages++ == 0)
    p->start_us = now_us;
  if (p->messages == 1 || line.length < p->shortest)
    p->shortest = line.length;
  if (now_us - p->start_us <= RISE_US || p->early_pair_peak == 0)
    p->early_pair_peak = p->pair_peak;
  p->weight += content_weight(line);
  if (c->rises == SUSPICIOUS_PERIODS || c->heavy_periods == SUSPICIOUS_PERIODS)
    read_message(c, link, line);
  if (p->weight < PERIOD_WEIGHT || p->messages < PERIOD_HOPS * p->peak)
    return CIRCLING_HARMLESS;
  const enum circling_sign sign = judge_period(c, now_us);
  end_period(c, now_us);
  return sign;
}

#include "sim/clock.h"

#define FAR_US (INT64_MAX / (16 * (int64_t)SIM_CLOCK_RATE_UNIT)) /* 18 years: no run gets there */

/* Returns how far the clock has run ahead of the world since its rate was last set, rounded down.
 * The result is negative for a slow clock. */
static int64_t gained_us(const struct sim_clock *c, int64_t world_us)
{
  if (c->gain == 0)
    return 0;
  const int64_t elapsed_us = world_us - c->since_us;
  return elapsed_us * (SIM_CLOCK_RATE_UNIT + c->gain) / SIM_CLOCK_RATE_UNIT - elapsed_us;
}

int64_t sim_clock_own_us(const struct sim_clock *c, int64_t world_us)
{
  return world_us + c->lead_us + gained_us(c, world_us);
}

int64_t sim_clock_world_us(const struct sim_clock *c, int64_t own_us)
{
  if (own_us > FAR_US)
    return own_us;
  const int64_t counted_us = own_us - c->lead_us - c->since_us;
  if (c->gain == 0 || counted_us <= 0)
    return c->since_us + counted_us;
  const int64_t rate = SIM_CLOCK_RATE_UNIT + c->gain;
  return c->since_us + (counted_us * SIM_CLOCK_RATE_UNIT + rate - 1) / rate;
}

int64_t sim_clock_wall_us(const struct sim_clock *c, int64_t world_us)
{
  return VIRTUAL_EPOCH_US + world_us + gained_us(c, world_us) + c->skew_us;
}

void sim_clock_set_rate(struct sim_clock *c, int64_t world_us, int64_t rate)
{
  c->lead_us += gained_us(c, world_us);
  c->since_us = world_us;
  c->gain = rate - SIM_CLOCK_RATE_UNIT;
}

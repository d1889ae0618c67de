/* clock.h - the two clocks of a simulated machine. Times are in microseconds.
 *
 * The machine's own time is its monotonic clock. It starts equal to the world's time and never goes
 * back, but may run faster or slower. The wall clock runs at the same rate, but its drift is reset
 * whenever the rate changes, as NTP would correct it. */
#ifndef HEARSAY_SIM_CLOCK_H
#define HEARSAY_SIM_CLOCK_H

#include <stdint.h>

#define VIRTUAL_EPOCH_US INT64_C(1767225600000000) /* virtual time starts on 2026-01-01 UTC */

enum { SIM_CLOCK_RATE_UNIT = 1000 };

/* A zeroed struct is an accurate clock that has not been read yet. */
struct sim_clock {
  int64_t since_us;       /* the world's time when the rate was last set */
  int64_t lead_us;        /* the own time minus the world's time, at `since_us` */
  int64_t gain;           /* the rate minus SIM_CLOCK_RATE_UNIT; negative for a slow clock */
  int64_t skew_us;        /* added to the wall clock */
  uint64_t wall_readings; /* how often the program has read the wall clock */
  uint64_t uses;          /* its readings of either clock, plus its timers that came due */
};

/* Converts a time of the world to the machine's own time. `world_us` must not be before
 * `since_us`. */
int64_t sim_clock_own_us(const struct sim_clock *c, int64_t world_us);

/* Returns the earliest time of the world at which the machine's own time reaches `own_us`. */
int64_t sim_clock_world_us(const struct sim_clock *c, int64_t own_us);

/* Returns what the wall clock shows at a time of the world, in microseconds since 1970. */
int64_t sim_clock_wall_us(const struct sim_clock *c, int64_t world_us);

/* From `world_us` on, the clock advances by `rate` while the world advances by SIM_CLOCK_RATE_UNIT.
 * The rate must be positive. */
void sim_clock_set_rate(struct sim_clock *c, int64_t world_us, int64_t rate);

#endif

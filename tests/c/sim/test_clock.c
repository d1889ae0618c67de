#include "unit.h"

#include "base/rng.h"
#include "sim/clock.h"

TEST(a_new_clock_has_the_time_of_the_world)
{
  const struct sim_clock c = {0};
  assert_int_equal(sim_clock_own_us(&c, 7), 7);
  assert_int_equal(sim_clock_world_us(&c, 7), 7);
  assert_int_equal(sim_clock_world_us(&c, INT64_MAX), INT64_MAX);
  assert_int_equal(sim_clock_wall_us(&c, 7), VIRTUAL_EPOCH_US + 7);
}

TEST(the_end_of_a_rate_corrects_the_wall_clock_only)
{
  struct sim_clock c = {.skew_us = 5};
  sim_clock_set_rate(&c, 100, 2000);
  assert_int_equal(sim_clock_own_us(&c, 150), 200);
  assert_int_equal(sim_clock_wall_us(&c, 150), VIRTUAL_EPOCH_US + 205);
  sim_clock_set_rate(&c, 150, SIM_CLOCK_RATE_UNIT);
  assert_int_equal(sim_clock_own_us(&c, 160), 210);
  assert_int_equal(sim_clock_wall_us(&c, 160), VIRTUAL_EPOCH_US + 165);
}

TEST(it_never_jumps_and_a_timer_is_neither_early_nor_late)
{
  struct sim_clock c = {0};
  struct rng random;
  int64_t now_us = 0;
  rng_init(&random, 1, "clock");
  for (int i = 0; i < 10000; i++) {
    const int64_t own_us = sim_clock_own_us(&c, now_us);
    sim_clock_set_rate(&c, now_us, 100 + (int64_t)rng_below(&random, 9901));
    assert_int_equal(sim_clock_own_us(&c, now_us), own_us);
    const int64_t due_us = own_us + 1 + (int64_t)rng_below(&random, i % 2 ? 10 : 1000000000);
    now_us = sim_clock_world_us(&c, due_us);
    assert_true(sim_clock_own_us(&c, now_us) >= due_us);
    assert_true(sim_clock_own_us(&c, now_us - 1) < due_us);
  }
}

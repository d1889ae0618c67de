/* Latencies as Maelstrom draws them: by name, around a mean. */
#include "unit.h"

#include "sim/network/network.h"

enum { DRAWS = 100000, MEAN_US = 100000 };

/* The figure is within 2 % of the expected one. */
static void assert_near(double figure, double expected)
{
  if (figure < expected * 0.98 || figure > expected * 1.02)
    fail_msg("%f is not near %f", figure, expected);
}

TEST(each_kind_has_its_distribution)
{
  static const struct {
    enum latency_kind kind;
    int64_t low_us, least_high_us, high_us;
    double variance, above_mean; /* relative to mean^2, and to the number of draws */
  } kinds[] = {
    {LATENCY_CONSTANT, MEAN_US, MEAN_US, MEAN_US, 0, 0},
    {LATENCY_UNIFORM, 0, 2 * MEAN_US - MEAN_US / 100, 2 * MEAN_US, 1.0 / 3, 0.5},
    {LATENCY_EXPONENTIAL, 0, 8 * MEAN_US, 20 * MEAN_US, 1, 0.36788 /* 1/e */},
  };
  for (size_t i = 0; i < COUNT_OF(kinds); i++) {
    struct latency l = {kinds[i].kind, MEAN_US};
    struct rng r;
    double mean = 0, variance = 0, above_mean = 0, share = 1 / (double)DRAWS;
    int64_t low_us = INT64_MAX, high_us = 0;
    rng_init(&r, 1, "latency");
    for (int k = 0; k < DRAWS; k++) {
      int64_t us = latency_draw_us(&l, &r);
      double part = (double)us / (double)MEAN_US;
      low_us = us < low_us ? us : low_us;
      high_us = us > high_us ? us : high_us;
      mean += part * share;
      variance += (part - 1) * (part - 1) * share;
      above_mean += us > MEAN_US ? share : 0;
    }
    assert_in_range(low_us, kinds[i].low_us, kinds[i].low_us + MEAN_US / 100);
    assert_in_range(high_us, kinds[i].least_high_us, kinds[i].high_us);
    assert_near(mean, 1);
    assert_near(variance, kinds[i].variance);
    assert_near(above_mean, kinds[i].above_mean);
    l.mean_us = 0;
    assert_int_equal(latency_draw_us(&l, &r), 0);
  }
}

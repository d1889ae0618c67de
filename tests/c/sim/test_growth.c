#include "unit.h"

#include "sim/observers/growth.h"

enum { ROUND_US = 500000, MIB = 1 << 20 };

/* The length at which messages count as growing without bound, or 0 if none up to 64 MiB does. */
static size_t noticed_at(size_t factor, size_t more, uint64_t clients_bytes)
{
  struct growth g = {0};
  int64_t now_us = 0;
  for (size_t length = 100; length < (size_t)64 * MIB; length = length * factor + more)
    if (growth_see(&g, length, now_us += ROUND_US, clients_bytes))
      return length;
  return 0;
}

TEST(exponential_growth_is_noticed_early)
{
  assert_in_range(noticed_at(2, 0, 1000), MIB, 2 * MIB);
  assert_in_range(noticed_at(5, 0, 1000), MIB, 5 * MIB);
}

TEST(linear_growth_is_not)
{
  for (size_t more = 100; more <= 100000; more *= 10)
    assert_int_equal(noticed_at(1, more, 1000), 0);
}

TEST(messages_may_carry_what_clients_have_sent)
{
  assert_int_equal(noticed_at(2, 0, (uint64_t)8 * MIB), 0);
}

TEST(one_burst_of_long_messages_is_no_growth)
{
  struct growth g = {0};
  for (size_t length = 256; length < (size_t)64 * MIB; length *= 2)
    assert_false(growth_see(&g, length, ROUND_US, 0));
}

TEST(one_long_message_after_short_ones_is_no_growth)
{
  struct growth g = {0};
  int64_t now_us = 0;
  for (size_t length = 50; length < 20000; length *= 2)
    assert_false(growth_see(&g, length, now_us += ROUND_US, 0));
  assert_false(growth_see(&g, (size_t)8 * MIB, now_us + ROUND_US, 0));
}

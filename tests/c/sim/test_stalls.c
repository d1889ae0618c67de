#include "unit.h"

#include "sim/observers/stalls.h"

enum { A, B, C };

/* Node A got a value at 100, and sent the copy that reached B at 900. */
static int64_t finish(struct stalls *s)
{
  stalls_deliver(s, A, B, 900);
  const int64_t duration_us = stalls_duration_us(s, A, B, 100, 900);
  stalls_free(s);
  return duration_us;
}

TEST(the_time_from_the_first_dropped_attempt_is_a_stall)
{
  struct stalls s = {0};
  assert_int_equal(stalls_drop(&s, A, B, 300, 0), 0);
  stalls_deliver(&s, A, B, 400); /* a message without the value */
  assert_int_equal(stalls_drop(&s, A, B, 600, 0), 0);
  assert_int_equal(finish(&s), 600);
}

TEST(a_sender_that_backs_off_since_an_earlier_drop_stalls_all_the_time)
{
  struct stalls s = {0};
  assert_int_equal(stalls_drop(&s, A, B, 50, 0), 0);
  assert_int_equal(finish(&s), 800);
}

TEST(a_drop_from_which_the_link_has_recovered_does_not_count)
{
  struct stalls s = {0};
  assert_int_equal(stalls_drop(&s, A, B, 50, 1), 0);
  stalls_deliver(&s, A, B, 60);
  assert_int_equal(finish(&s), 0);
}

TEST(a_dropped_request_counts_but_not_a_reply_that_nobody_waits_for)
{
  struct stalls s = {0};
  assert_int_equal(stalls_drop(&s, B, A, 200, 0), 0);
  stalls_deliver(&s, B, A, 800);
  assert_int_equal(finish(&s), 700);
  s = (struct stalls){0};
  assert_int_equal(stalls_drop(&s, B, A, 200, 0), 0);
  assert_int_equal(finish(&s), 0);
}

TEST(on_other_links_only_an_outage_at_the_sender_counts)
{
  struct stalls s = {0};
  assert_int_equal(stalls_drop(&s, A, C, 200, 0), 0);
  assert_int_equal(stalls_drop(&s, B, C, 300, 1), 0);
  assert_int_equal(stalls_drop(&s, C, A, 500, 1), 0);
  assert_int_equal(finish(&s), 400);
}

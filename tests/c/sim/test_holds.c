#include "unit.h"

#include "network_fixture.h"
#include "sim/network/holds.h"

/* Holds the link from a to b for 50 ms, while x and y travel there and z comes from c. */
static void assert_hold(enum hold_kind kind, const char *meanwhile, const char *afterwards)
{
  struct network_fixture f;
  struct holds holds = {0};
  network_open(&f, 0);
  network_tell(&f, 'a', 'b', "x", 10); /* is under way when the hold begins */
  uint64_t number = holds_begin(&holds, network_of(&f, 'a'), network_of(&f, 'b'), kind, SLICE(""));
  network_tell(&f, 'a', 'b', "y", 20);
  network_tell(&f, 'c', 'b', "z", 30);
  assert_int_equal(holds_end(&holds, number + 1), 0); /* there is no such hold */
  network_pass(&f, 50);
  assert_arrived(&f, meanwhile);
  assert_int_equal(holds_end(&holds, number), 0);
  network_pass(&f, 60);
  assert_arrived(&f, afterwards);
  holds_free(&holds);
  network_close(&f);
}

TEST(all_messages_of_a_link_wait_and_keep_their_order)
{
  assert_hold(HOLD_ALL, "b:z@30", "b:x@50 b:y@50");
}

TEST(later_messages_overtake_the_first)
{
  assert_hold(HOLD_FIRST, "b:y@20 b:z@30", "b:x@50");
}

TEST(a_copy_of_the_first_comes_again)
{
  assert_hold(HOLD_COPY, "b:x@10 b:y@20 b:z@30", "b:x@50");
}

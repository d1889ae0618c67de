#include "unit.h"

#include "network_fixture.h"
#include "sim/network/holds.h"

#include <inttypes.h>
#include <stdio.h>

static struct bytes journal;

static void open_with_journal(struct network_fixture *f, int head_of_line)
{
  network_open(f, head_of_line);
  f->network.journal = &journal;
}

/* Asserts that the record has exactly this drop, and closes the network. */
static void expect_drop(struct network_fixture *f, int64_t time_ms, int id, const char *reason)
{
  char line[100];
  (void)snprintf(line, sizeof line, "{\"time\":%" PRId64 ",\"id\":%d,\"reason\":\"%s\"}\n",
                 f->start_us + time_ms * 1000, id, reason);
  assert_int_equal(bytes_append_byte(&f->network.drops, '\0'), 0);
  assert_string_equal(f->network.drops.data, line);
  network_close(f);
  bytes_free(&journal);
}

TEST(records_a_partition_when_the_receiver_takes_the_message_up)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    open_with_journal(&f, head_of_line);
    assert_int_equal(network_cut(&f.network, network_of(&f, 'b'), network_of(&f, 'a')), 0);
    network_tell(&f, 'a', 'c', "arrives", 10);
    network_tell(&f, 'a', 'b', "is cut", 10);
    network_pass(&f, 50);
    expect_drop(&f, head_of_line ? 0 : 10, 1, "partition");
  }
}

TEST(distinguishes_the_networks_own_loss_from_that_of_a_fault)
{
  struct network_fixture f;
  open_with_journal(&f, 1);
  f.network.links.loss = 1;
  network_tell(&f, 'a', 'b', "x", 10);
  expect_drop(&f, 0, 0, "network-loss");
  open_with_journal(&f, 1);
  f.network.faults[NETWORK_PEER_LOSS] = 1;
  network_tell(&f, 'a', 'b', "x", 10);
  expect_drop(&f, 0, 0, "loss-fault");
}

TEST(records_a_receiver_that_is_killed_while_the_message_is_under_way)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    open_with_journal(&f, head_of_line);
    network_tell(&f, 'a', 'b', "x", 10);
    network_pass(&f, 5);
    network_set_closed(network_of(&f, 'b'), 1);
    network_pass(&f, 50);
    expect_drop(&f, 10, 0, "receiver-down");
  }
}

TEST(records_a_sender_that_is_killed_before_the_message_has_left)
{
  struct network_fixture f;
  open_with_journal(&f, 0);
  network_set_bandwidth(network_of(&f, 'a'), 0.0005);
  network_tell(&f, 'a', 'b', "12345", 10); /* takes 10 ms to leave */
  network_pass(&f, 5);
  network_set_closed(network_of(&f, 'a'), 1);
  network_pass(&f, 50);
  expect_drop(&f, 20, 0, "sender-killed");
}

TEST(records_a_reply_to_a_client_that_has_gone)
{
  struct network_fixture f;
  open_with_journal(&f, 1);
  network_of(&f, 'k')->is_closed = 1;
  network_tell(&f, 'a', 'k', "x", 0);
  expect_drop(&f, 0, 0, "client-gone");
}

TEST(records_a_targeted_drop_but_no_message_that_waits)
{
  struct network_fixture f;
  struct holds holds = {0};
  open_with_journal(&f, 1);
  struct endpoint *a = network_of(&f, 'a'), *b = network_of(&f, 'b'), *c = network_of(&f, 'c');
  assert_int_equal(holds_begin(&holds, a, b, HOLD_DROP, SLICE("")), 1);
  assert_int_equal(holds_begin(&holds, c, b, HOLD_ALL, SLICE("")), 2);
  network_pause(c, 1);
  network_tell(&f, 'a', 'b', "is dropped", 10);
  network_tell(&f, 'c', 'b', "is held", 11);
  network_tell(&f, 'a', 'c', "waits", 12);
  network_pass(&f, 50);
  assert_arrived(&f, "");
  holds_free(&holds);
  expect_drop(&f, 10, 0, "targeted");
}

TEST(records_nothing_without_a_journal)
{
  struct network_fixture f;
  network_open(&f, 1);
  f.network.links.loss = 1;
  network_tell(&f, 'a', 'b', "x", 10);
  assert_int_equal(f.network.drops.length, 0);
  network_close(&f);
}

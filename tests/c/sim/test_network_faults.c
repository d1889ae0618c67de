#include "unit.h"

#include "failing_alloc.h"
#include "network_fixture.h"

static void cut(struct network_fixture *f, char receiver, char sender)
{
  assert_int_equal(network_cut(&f->network, network_of(f, receiver), network_of(f, sender)), 0);
}

static void mend(struct network_fixture *f, char receiver, char sender)
{
  network_mend(&f->network, network_of(f, receiver), network_of(f, sender));
}

TEST(a_cut_is_for_one_receiver_and_one_sender)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    cut(&f, 'b', 'a');
    network_tell(&f, 'a', 'b', "x", 10);
    network_tell(&f, 'b', 'a', "x", 11);
    network_tell(&f, 'c', 'b', "x", 12);
    network_tell(&f, 'k', 'b', "x", 0);
    network_tell(&f, 's', 'b', "x", 13);
    network_tell(&f, 'a', 'c', "x", 14);
    network_pass(&f, 50);
    assert_arrived(&f, head_of_line ? "a:x@11 b:x@12 b:x@12 b:x@13 c:x@14"
                                    : "b:x@0 a:x@11 b:x@12 b:x@13 c:x@14");
    assert_counts(f.network.servers, 5, 4); /* dropped messages count as sent */
    network_heal(&f.network);
    network_tell(&f, 'a', 'b', "y", 10);
    network_pass(&f, 100);
    assert_arrived(&f, "b:y@60");
    network_close(&f);
  }
}

/* The receiver takes up one message at a time: "first" before the cut, "second" after it. */
TEST(a_message_is_dropped_when_it_is_taken_up)
{
  struct network_fixture f;
  network_open(&f, 1);
  network_tell(&f, 'a', 'b', "first", 100);
  network_tell(&f, 'a', 'b', "second", 110);
  network_pass(&f, 50);
  cut(&f, 'b', 'a');
  network_pass(&f, 300);
  assert_arrived(&f, "b:first@100");
  /* A message sent during the cut arrives if it is taken up after the heal. */
  network_tell(&f, 'c', 'b', "in front", 100);
  network_tell(&f, 'a', 'b', "behind", 110);
  network_pass(&f, 350);
  network_heal(&f.network);
  network_pass(&f, 500);
  assert_arrived(&f, "b:in front@400 b:behind@410");
  network_close(&f);
}

TEST(cuts_add_up)
{
  struct network_fixture f;
  network_open(&f, 1);
  cut(&f, 'b', 'a');
  cut(&f, 'b', 'a');
  mend(&f, 'b', 'a');
  network_tell(&f, 'a', 'b', "1", 0);
  network_pass(&f, 0);
  assert_arrived(&f, "");
  mend(&f, 'b', 'a');
  network_tell(&f, 'a', 'b', "2", 0);
  network_pass(&f, 0);
  assert_arrived(&f, "b:2@0");
  mend(&f, 'b', 'a'); /* there is no cut left */
  for (int i = 0; i < 300; i++)
    cut(&f, 'b', 'a');
  network_tell(&f, 'a', 'b', "3", 0);
  network_pass(&f, 0);
  network_heal(&f.network); /* ends all cuts */
  network_tell(&f, 'a', 'b', "4", 0);
  network_pass(&f, 0);
  assert_arrived(&f, "b:4@0");
  network_close(&f);
}

TEST(an_endpoint_that_joins_later_can_be_cut_off)
{
  struct network_fixture f;
  network_open(&f, 1);
  failing_alloc_after(0);
  int result = network_cut(&f.network, network_of(&f, 'b'), network_of(&f, 'a'));
  failing_alloc_off();
  assert_int_equal(result, -1);
  cut(&f, 'b', 'a');
  struct endpoint *late = network_add(&f.network, ENDPOINT_NODE, SLICE("late"), NULL, NULL);
  assert_non_null(late);
  assert_int_equal(network_send(&f.network, late, network_of(&f, 'b'), SLICE("1")), 0);
  network_pass(&f, 0);
  assert_arrived(&f, "b:1@0");
  assert_int_equal(network_cut(&f.network, network_of(&f, 'b'), late), 0);
  assert_int_equal(network_send(&f.network, late, network_of(&f, 'b'), SLICE("2")), 0);
  assert_int_equal(network_send(&f.network, late, network_of(&f, 'c'), SLICE("3")), 0);
  network_tell(&f, 'a', 'b', "4", 0);
  network_pass(&f, 0);
  assert_arrived(&f, "c:3@0");
  network_close(&f);
}

static void pause_b(struct network_fixture *f, int is_paused)
{
  network_pause(network_of(f, 'b'), is_paused);
}

TEST(a_paused_receiver_takes_up_nothing)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    network_tell(&f, 'a', 'b', "1", 10);
    network_tell(&f, 'a', 'b', "2", 90);
    network_tell(&f, 'a', 'c', "other", 20);
    network_pass(&f, 5);
    pause_b(&f, 1);
    network_tell(&f, 'a', 'b', "3", 10);
    network_tell(&f, 'b', 'a', "sent before", 10);
    network_pass(&f, 50);
    assert_arrived(&f, "a:sent before@15 c:other@20");
    pause_b(&f, 0);
    network_pass(&f, 100);
    assert_arrived(&f, "b:1@50 b:3@50 b:2@90");
    /* A cut also drops messages that wait for a paused node. */
    pause_b(&f, 1);
    network_tell(&f, 'a', 'b', "lost", 10);
    network_tell(&f, 'c', 'b', "kept", 10);
    cut(&f, 'b', 'a');
    network_pass(&f, 310);
    pause_b(&f, 0);
    pause_b(&f, 0);
    network_heal(&f.network);
    network_pass(&f, 315);
    assert_arrived(&f, head_of_line ? "b:kept@310" : "b:lost@310 b:kept@310");
    network_close(&f);
  }
}

/* Sends messages from a to b. Returns how many arrive. */
static size_t send_many(struct network_fixture *f, int count, int64_t latency_ms)
{
  uint64_t before = f->network.servers.received;
  for (int i = 0; i < count; i++)
    network_tell(f, 'a', 'b', "x", latency_ms);
  network_pass(f, 1000000);
  f->arrived.length = 0;
  return (size_t)(f->network.servers.received - before);
}

TEST(loss_and_duplicates_have_probabilities)
{
  enum { COUNT = 10000 };
  static const enum network_fault faults[] = {NETWORK_LOSS, NETWORK_DUPLICATE};
  static const double probabilities[] = {0, 0.01, 0.3, 1};
  for (size_t i = 0; i < 2; i++) {
    for (size_t k = 0; k < 4; k++) {
      struct network_fixture f;
      network_open(&f, 1);
      f.network.faults[faults[i]] = probabilities[k];
      size_t arrived = send_many(&f, COUNT, 1);
      size_t changed = faults[i] == NETWORK_LOSS ? COUNT - arrived : arrived - COUNT;
      double expected = (double)COUNT * probabilities[k];
      assert_true((double)changed >= expected * 0.8 && (double)changed <= expected * 1.2);
      assert_int_equal(f.network.servers.sent, COUNT); /* each counts once */
      network_close(&f);
    }
  }
}

TEST(services_get_each_request_once)
{
  struct network_fixture f;
  network_open(&f, 0);
  f.network.faults[NETWORK_DUPLICATE] = 1;
  network_tell(&f, 'a', 's', "request", 10);
  network_tell(&f, 's', 'a', "reply", 20);
  network_tell(&f, 'a', 'b', "gossip", 30);
  network_pass(&f, 100);
  assert_arrived(&f, "s:request@10 a:reply@20 b:gossip@30 b:gossip@30");
  network_close(&f);
}

TEST(a_spike_makes_all_take_longer)
{
  struct network_fixture f;
  network_open(&f, 0);
  f.network.faults[NETWORK_SPIKE] = 9;
  network_tell(&f, 'a', 'b', "x", 10);
  f.network.faults[NETWORK_SPIKE] = 0.5;
  network_tell(&f, 'a', 'b', "y", 10);
  f.network.faults[NETWORK_SPIKE] = 0;
  network_tell(&f, 'a', 'b', "z", 10);
  network_pass(&f, 1000);
  assert_arrived(&f, "b:z@10 b:y@15 b:x@100");
  network_close(&f);
}

/* Reordering adds up to ten times the latency, and at least up to 100 ms. */
TEST(reordered_messages_take_longer)
{
  static const struct {
    int64_t latency_ms, most_ms;
  } cases[] = {{100, 1000}, {20, 200}, {5, 100}, {0, 100}};
  for (size_t i = 0; i < 4; i++) {
    struct network_fixture f;
    int64_t low_us = INT64_MAX, high_us = 0;
    int late = 0;
    network_open(&f, 0);
    f.network.faults[NETWORK_REORDER] = 0.5;
    for (int k = 0; k < 1000; k++) {
      int64_t sent_us = f.schedule.now_us;
      network_tell(&f, 'a', 'b', "x", cases[i].latency_ms);
      assert_int_equal(schedule_step(&f.schedule, INT64_MAX), SCHEDULE_MORE);
      int64_t extra_us = f.schedule.now_us - sent_us - cases[i].latency_ms * 1000;
      late += extra_us > 0;
      low_us = extra_us < low_us ? extra_us : low_us;
      high_us = extra_us > high_us ? extra_us : high_us;
    }
    assert_int_equal(low_us, 0);
    assert_in_range(high_us, cases[i].most_ms * 980, cases[i].most_ms * 1000);
    assert_in_range(late, 420, 580);
    network_close(&f);
  }
}

/* A fault must not change the latencies of other messages. */
TEST(faults_draw_from_streams_of_their_own)
{
  struct bytes plain = {0};
  for (int fault = -1; fault < NETWORK_FAULTS; fault++) {
    struct network_fixture f;
    network_open(&f, 0);
    f.network.options.latency.kind = LATENCY_UNIFORM;
    if (fault >= 0)
      f.network.faults[fault] = 1e-9; /* draws, but never strikes */
    for (int i = 0; i < 50; i++)
      network_tell(&f, 'a', 'b', "x", 100);
    network_pass(&f, 1000);
    if (fault < 0)
      assert_int_equal(bytes_append_slice(&plain, bytes_slice(&f.arrived)), 0);
    assert_true(slice_equal(bytes_slice(&plain), bytes_slice(&f.arrived)));
    network_close(&f);
  }
  bytes_free(&plain);
}

#include "unit.h"

#include "failing_alloc.h"
#include "network_fixture.h"
#include "unhash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

TEST(a_message_takes_its_latency)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    network_tell(&f, 'a', 'b', "x", 100);
    network_tell(&f, 'b', 'a', "y\n", 70); /* the newline is removed */
    network_pass(&f, 50);
    network_tell(&f, 'a', 'c', "z", 60);
    network_pass(&f, 69);
    assert_arrived(&f, "");
    network_pass(&f, 1000);
    assert_arrived(&f, "a:y@70 b:x@100 c:z@110");
    network_tell(&f, 'a', 'a', "self", 7);
    network_tell(&f, 'c', 'b', "", 8);
    network_pass(&f, 2000);
    assert_arrived(&f, "a:self@1007 b:@1008");
    network_close(&f);
  }
}

TEST(clients_have_no_latency_and_their_own_count)
{
  struct network_fixture f;
  network_open(&f, 1);
  network_tell(&f, 'k', 'a', "question", 100);
  network_tell(&f, 'b', 'k', "answer", 100);
  network_tell(&f, 'k', 's', "question", 100);
  network_tell(&f, 'c', 's', "question", 100); /* a service is no client */
  network_pass(&f, 0);
  assert_arrived(&f, "a:question@0 k:answer@0 s:question@0");
  assert_counts(f.network.clients, 3, 3);
  assert_counts(f.network.servers, 1, 0);
  network_pass(&f, 100);
  assert_arrived(&f, "s:question@100");
  assert_counts(f.network.servers, 1, 1);
  network_close(&f);
}

TEST(a_receiver_may_sleep_whole_milliseconds)
{
  struct network_fixture f;
  network_open(&f, 1);
  f.network.options.sleeps_ms = 1;
  network_tell(&f, 'a', 'b', "x", 10);
  f.schedule.now_us += 2700;
  network_tell(&f, 'a', 'b', "y", 10); /* it is due at 12.7 ms, and taken up at 10 */
  network_pass(&f, 20);
  assert_arrived(&f, "b:x@10 b:y@12");
  network_close(&f);
}

/* Without latency messages still take a moment, and those of one sender stay in order. */
TEST(pipes_take_time)
{
  enum { MESSAGES = 50 };
  struct network_fixture f;
  char text[8];
  network_open(&f, 0);
  f.network.options.pipe_us = 500;
  network_tell(&f, 'k', 'a', "client", 0);
  network_tell(&f, 'b', 'c', "slow", 100);
  network_pass(&f, 0);
  assert_arrived(&f, "a:client@0");
  for (int i = 0; i < MESSAGES; i++) {
    (void)snprintf(text, sizeof text, "%d", i);
    network_tell(&f, 'a', i % 2 == 0 ? 'b' : 's', text, 0);
  }
  network_pass(&f, 99);
  assert_int_equal(bytes_append_byte(&f.arrived, '\0'), 0);
  char *at = f.arrived.data;
  long last_us = 0;
  for (int i = 0; i < MESSAGES; i++) { /* such as "b:12@510us " */
    assert_int_equal(strtol(at + 2, &at, 10), i);
    const long us = strtol(at + 1, &at, 10);
    assert_in_range(us, last_us, 10000);
    last_us = us;
    at += strlen("us ");
  }
  assert_in_range(last_us, 500, 10000);
  f.arrived.length = 0;
  network_pass(&f, 100);
  assert_arrived(&f, "c:slow@100");
  network_close(&f);
}

/* Bytes count as pending until the message arrives or is dropped. */
TEST(pending_bytes_are_counted)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    const struct endpoint *a = network_of(&f, 'a');
    network_tell(&f, 'a', 'b', "some text", 10);
    size_t one = a->pending_bytes;
    assert_in_range(one, strlen("some text"), 200);
    network_tell(&f, 'a', 'c', "more text", 20);
    network_tell(&f, 'b', 'c', "more text", 30);
    assert_int_equal(a->pending_bytes, 2 * one);
    assert_int_equal(network_of(&f, 'b')->pending_bytes, one);
    network_pass(&f, 15);
    assert_int_equal(a->pending_bytes, one);
    assert_int_equal(network_cut(&f.network, network_of(&f, 'c'), network_of(&f, 'a')), 0);
    network_tell(&f, 'a', 'c', "is dropped", 10);
    network_pass(&f, 100);
    assert_int_equal(a->pending_bytes, 0);
    assert_int_equal(network_of(&f, 'b')->pending_bytes, 0);
    network_close(&f);
  }
}

/* With head-of-line blocking, a message holds up all later ones, also those of clients. */
TEST(head_of_line_blocking)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    network_tell(&f, 'a', 'b', "slow", 100);
    network_tell(&f, 'a', 'b', "quick", 30);
    network_pass(&f, 10);
    network_tell(&f, 'k', 'b', "client", 0);
    network_tell(&f, 'c', 'b', "last", 110);
    network_tell(&f, 'k', 'a', "other", 0);
    network_pass(&f, 115);
    network_tell(&f, 'k', 'b', "late", 0);
    network_pass(&f, 200);
    if (head_of_line)
      assert_arrived(&f, "a:other@10 b:slow@100 b:client@100 b:quick@100 b:last@120 b:late@120");
    else
      assert_arrived(&f, "b:client@10 a:other@10 b:quick@30 b:slow@100 b:late@115 b:last@120");
    network_close(&f);
  }
}

TEST(a_fingerprint_covers_events_and_times)
{
  static const struct {
    const char *text;
    int64_t latency_ms;
    char to;
  } runs[] = {{"x", 10, 'b'}, {"x", 10, 'b'}, {"y", 10, 'b'}, {"x", 11, 'b'}, {"x", 10, 'c'}};
  uint64_t fingerprints[COUNT_OF(runs)];
  for (size_t i = 0; i < COUNT_OF(runs); i++) {
    struct network_fixture f;
    network_open(&f, 1);
    network_tell(&f, 'a', runs[i].to, runs[i].text, runs[i].latency_ms);
    network_pass(&f, 1000);
    fingerprints[i] = f.network.fingerprint;
    network_close(&f);
    for (size_t k = 0; k < i; k++)
      assert_int_equal(fingerprints[k] == fingerprints[i], i == 1);
  }
}

TEST(names_are_found)
{
  struct network_fixture f;
  char first[16], second[16], name[16];
  network_open(&f, 1);
  unhash_collision('a', first, 'b', second);
  struct endpoint *twins[] = {
    network_add(&f.network, ENDPOINT_NODE, (struct slice){first, 16}, NULL, NULL),
    network_add(&f.network, ENDPOINT_NODE, (struct slice){second, 16}, NULL, NULL)};
  assert_ptr_equal(network_find(&f.network, (struct slice){first, 16}), twins[0]);
  assert_ptr_equal(network_find(&f.network, (struct slice){second, 16}), twins[1]);
  assert_null(network_find(&f.network, (struct slice){first, 15}));
  assert_null(network_find(&f.network, SLICE("")));
  for (int i = 0; i < 200; i++) { /* adds each, and then finds it */
    struct slice s = {name, (size_t)snprintf(name, sizeof name, "n%d", i % 100)};
    const struct endpoint *e =
      i < 100 ? network_add(&f.network, ENDPOINT_NODE, s, NULL, NULL) : network_find(&f.network, s);
    assert_non_null(e);
    assert_int_equal(e->index, 7 + i % 100);
  }
  network_close(&f);
}

TEST(closed_endpoints_receive_nothing)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    struct network_fixture f;
    network_open(&f, head_of_line);
    network_tell(&f, 'a', 'b', "1", 10);
    network_tell(&f, 'a', 'b', "2", 20);
    network_pass(&f, 5);
    network_of(&f, 'b')->is_closed = 1;
    network_tell(&f, 'a', 'b', "3", 10);
    network_tell(&f, 'b', 'a', "it may still send", 10);
    network_pass(&f, 50);
    assert_arrived(&f, "a:it may still send@15");
    network_of(&f, 'b')->is_closed = 0;
    network_tell(&f, 'a', 'b', "4", 10);
    network_pass(&f, 100);
    assert_arrived(&f, "b:4@60");
    assert_counts(f.network.servers, 5, 2);
    network_close(&f);
  }
}

static size_t count_of(const struct bytes *b, char c)
{
  size_t count = 0;
  for (size_t i = 0; i < b->length; i++)
    count += b->data[i] == c;
  return count;
}

/* A message that was sent without an error arrives once, the others at most once. */
TEST(out_of_memory_in_send)
{
  for (int head_of_line = 0; head_of_line <= 1; head_of_line++) {
    for (long n = 0; n < 8; n++) {
      struct network_fixture f;
      char sent[64] = "";
      size_t sent_count = 0;
      network_open(&f, head_of_line);
      for (int i = 0; i < 26; i++) {
        const char c = (char)('A' + i);
        failing_alloc_after(n % 4 + (c % 3 == 0 ? 4 : 0)); /* some calls have enough memory */
        int result = network_send(&f.network, network_of(&f, 'a'), network_of(&f, 'b' + c % 2),
                                  (struct slice){&c, 1});
        failing_alloc_off();
        if (result == 0)
          sent[sent_count++] = c;
      }
      network_tell(&f, 'a', 'b', "last", 5);
      network_tell(&f, 'a', 'c', "last", 5);
      network_pass(&f, 5);
      for (size_t i = 0; i < sent_count; i++)
        assert_int_equal(count_of(&f.arrived, sent[i]), 1);
      for (int i = 0; i < 26; i++)
        assert_true(count_of(&f.arrived, (char)('A' + i)) <= 1);
      assert_int_equal(count_of(&f.arrived, 'l'), 2);
      assert_true(f.network.servers.sent == f.network.servers.received);
      network_close(&f);
    }
  }
}

static void assert_longest(const struct network_fixture *f, size_t length, char src, char dest)
{
  const struct network_longest *l = &f->network.longest;
  assert_int_equal(l->length, length);
  assert_int_equal(l->src->name.data[0], src);
  assert_int_equal(l->dest->name.data[0], dest);
}

TEST(the_longest_line_between_servers_is_known)
{
  struct network_fixture f;
  network_open(&f, 1);
  network_tell(&f, 'k', 'a', "a client's does not count", 0);
  network_tell(&f, 'a', 'k', "nor does one to a client", 0);
  assert_null(f.network.longest.src);
  network_tell(&f, 'a', 'b', "four\n", 0);
  assert_longest(&f, 4, 'a', 'b');
  network_tell(&f, 'b', 'c', "five!", 0);
  network_tell(&f, 'c', 'a', "also5", 0); /* the first one stays */
  assert_longest(&f, 5, 'b', 'c');
  network_tell(&f, 's', 'b', "a service's counts", 0);
  network_tell(&f, 'a', 'b', "short", 0);
  assert_longest(&f, 18, 's', 'b');
  network_close(&f);
}

TEST(queued_messages_leave_at_a_new_bandwidth)
{
  struct network_fixture f;
  network_open(&f, 0);
  network_set_bandwidth(network_of(&f, 'a'), 1e-5); /* a byte takes 100 ms */
  network_tell(&f, 'a', 'b', "1", 5);
  network_tell(&f, 'a', 'c', "22", 5);
  network_tell(&f, 'c', 'b', "3", 200);
  network_pass(&f, 100);
  network_set_bandwidth(network_of(&f, 'a'), 1e-4);
  network_tell(&f, 'a', 'b', "4", 5);
  network_pass(&f, 1000);
  assert_arrived(&f, "b:1@105 c:22@125 b:4@135 b:3@200");
  network_close(&f);
}

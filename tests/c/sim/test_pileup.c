#include "unit.h"

#include "sim/observers/pileup.h"

#include <stdio.h>

enum { CLIENTS = 20, MOST_SENT = 200000 };

/* A cluster that reads its messages in the order in which they were sent. */
struct cluster {
  struct pileup pileup;
  uint64_t sent, read, links, clients;
  int padding; /* bytes that each message has besides its body */
  int is_storm;
};

static void send_body(struct cluster *c, const char *body)
{
  struct bytes line = {};
  assert_int_equal(bytes_format(&line, "{\"body\":%s%*s}", body, c->padding, ""), 0);
  c->is_storm |= pileup_see(&c->pileup, c->sent % c->links, bytes_slice(&line), c->clients);
  bytes_free(&line);
  pileup_add(&c->pileup, c->sent++);
}

static void send_some(struct cluster *c, uint64_t count)
{
  for (uint64_t i = 0; i < count && !c->is_storm; i++) {
    char body[80];
    const int id = (int)c->sent;
    if (id % 2 == 0)
      (void)snprintf(body, sizeof body, "{\"type\":\"add\",\"msg_id\":%d,\"delta\":1}", id);
    else
      (void)snprintf(body, sizeof body, "{\"delta\":1,\"type\":\"add\",\"msg_id\":%d}", id);
    send_body(c, body);
  }
}

/* Reads a message, which causes `count` others. */
static void read_one(struct cluster *c, uint64_t count)
{
  send_some(c, count);
  pileup_remove(&c->pileup, c->read++, c->clients);
}

/* Returns how many messages were sent until the storm was noticed, or 0 if it was not. */
static uint64_t noticed_at(struct cluster c, uint64_t first, uint64_t copies)
{
  send_some(&c, first);
  while (!c.is_storm && c.sent < MOST_SENT)
    read_one(&c, copies);
  pileup_free(&c.pileup);
  return c.is_storm ? c.sent : 0;
}

TEST(messages_that_multiply_are_noticed_early)
{
  const struct cluster c = {.links = 6, .clients = CLIENTS};
  assert_in_range(noticed_at(c, 1, 2), 5000, 11000);
  assert_in_range(noticed_at(c, 1, 3), 5000, 11000);
}

TEST(large_messages_that_multiply_are_noticed_sooner)
{
  const struct cluster c = {.links = 6, .clients = CLIENTS, .padding = 10000};
  assert_in_range(noticed_at(c, 1, 2), 500, 2000);
}

static void send_hop(struct cluster *c, int hops)
{
  char body[40];
  (void)snprintf(body, sizeof body, "{\"hops\":%d}", hops);
  send_body(c, body);
}

/* Runs a flood in which each message causes two others, up to a hop limit. A few messages are up to
 * `lead` hops ahead of the others. Returns whether the flood counts as a storm. */
static int is_storm_with_hop_limit(int lead)
{
  enum { HOPS = 16 };
  struct cluster c = {.links = 6, .clients = CLIENTS};
  send_hop(&c, 0);
  for (int hops = 1; hops <= HOPS; hops++) {
    const uint64_t end = c.sent;
    for (int ahead = hops; ahead <= hops + lead && ahead <= HOPS; ahead++)
      send_hop(&c, ahead);
    while (c.read < end) {
      send_hop(&c, hops);
      send_hop(&c, hops);
      pileup_remove(&c.pileup, c.read++, c.clients);
    }
  }
  assert_true(c.sent > 100000);
  pileup_free(&c.pileup);
  return c.is_storm;
}

TEST(a_flood_with_a_hop_limit_is_no_storm)
{
  assert_false(is_storm_with_hop_limit(0));
}

TEST(a_flood_whose_fastest_messages_reach_the_hop_limit_early_is_no_storm)
{
  assert_false(is_storm_with_hop_limit(16));
}

/* Runs a flood of large messages, in which each causes two others. The body changes after every
 * `copies` messages. Returns whether the flood counts as a storm. */
static int is_storm_with_changing_bodies(uint64_t copies)
{
  struct cluster c = {.links = 6, .clients = CLIENTS, .padding = 50000};
  send_hop(&c, 0);
  while (!c.is_storm && c.sent < 5000) {
    send_hop(&c, (int)(c.sent / copies));
    send_hop(&c, (int)(c.sent / copies));
    pileup_remove(&c.pileup, c.read++, c.clients);
  }
  pileup_free(&c.pileup);
  return c.is_storm;
}

TEST(megabytes_of_copies_are_a_storm_even_if_they_change)
{
  assert_true(is_storm_with_changing_bodies(200));
  assert_false(is_storm_with_changing_bodies(1));
}

TEST(a_loop_that_waits_for_each_answer_is_no_storm_however_wide)
{
  assert_int_equal(noticed_at((struct cluster){.links = 6, .clients = CLIENTS}, 20000, 1), 0);
}

TEST(growth_that_the_links_and_requests_explain_is_no_storm)
{
  assert_int_equal(noticed_at((struct cluster){.links = 600, .clients = 200}, 1, 2), 0);
}

TEST(no_round_ends_while_one_message_waits)
{
  struct cluster c = {.links = 6, .clients = CLIENTS};
  send_some(&c, 2);
  c.read = 1; /* the first message waits at a paused node */
  while (c.sent < MOST_SENT && !c.is_storm)
    read_one(&c, 2);
  assert_false(c.is_storm);
  pileup_free(&c.pileup);
}

TEST(separate_bursts_do_not_add_up)
{
  struct cluster c = {.links = 6, .clients = CLIENTS};
  for (uint64_t burst = 1000; burst < MOST_SENT; burst *= 2) {
    send_some(&c, 1);
    read_one(&c, burst);
    while (c.read < c.sent)
      read_one(&c, 0);
  }
  assert_false(c.is_storm);
  pileup_free(&c.pileup);
}

TEST(a_message_waits_until_the_program_has_read_its_last_byte)
{
  struct pileup p = {0};
  struct unread u = {0};
  for (uint64_t id = 0; id < 3; id++)
    assert_int_equal(unread_add(&u, &p, id, 10), 0);
  unread_keep(&u, &p, 21, CLIENTS);
  assert_int_equal(p.count, 3);
  unread_keep(&u, &p, 10, CLIENTS);
  assert_int_equal(p.count, 1);
  assert_int_equal(unread_add(&u, &p, 3, 10), 0);
  unread_keep(&u, &p, 0, CLIENTS);
  assert_int_equal(p.count, 0);
  unread_free(&u);
  pileup_free(&p);
}

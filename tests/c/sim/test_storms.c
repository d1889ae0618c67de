#include "unit.h"

#include "sim/observers/circling.h"
#include "sim/observers/content.h"
#include "sim/observers/resends.h"

constexpr int64_t SECOND_US = 1000000;

TEST(copies_differ_only_in_their_ids_and_in_the_order_of_their_fields)
{
  const uint64_t hash = content_hash(SLICE("{\"src\":\"{\",\"body\":{\"a\":1,\"b\":[2]}}"));
  assert_true(hash == content_hash(SLICE("{\"body\":{\"b\":[2],\"msg_id\":7,\"a\":1}}")));
  assert_true(hash != content_hash(SLICE("{\"body\":{\"a\":[2],\"b\":1}}")));
  assert_true(content_on_link(hash, 1) != content_on_link(hash, 2));
}

TEST(a_reply_has_an_in_reply_to_that_is_not_null)
{
  assert_true(content_is_reply(SLICE("{\"body\":{\"a\":1,\"in_reply_to\":7}}")));
  assert_false(content_is_reply(SLICE("{\"body\":{\"in_reply_to\": null,\"msg_id\":7}}")));
  assert_false(content_is_reply(SLICE("{\"body\":{\"a\":{\"in_reply_to\":7}}}")));
}

/* Writes a message that has a number and `bytes` of padding. */
static struct slice message(struct bytes *line, int64_t number, int bytes)
{
  line->length = 0;
  assert_int_equal(
    bytes_format(line, "{\"body\":{\"n\":%d,\"x\":\"%*s\"}}", (int)number, bytes, ""), 0);
  return bytes_slice(line);
}

struct chains {
  int64_t first, each_second; /* how many chains there are at first, and how many more begin */
  int64_t hop_us;
  int bytes;
  int64_t on_link;  /* how many chains share a link; 0 for all */
  bool counts_hops; /* then no message repeats */
};

/* Returns what chains that never end are taken for, up to a weight of 400,000. */
static enum circling_sign circle(struct chains of)
{
  struct circling c = {};
  struct bytes line = {};
  enum circling_sign sign = CIRCLING_HARMLESS;
  const int64_t on_link = of.on_link > 0 ? of.on_link : INT64_MAX;
  int64_t count = 0, sent = 0;
  uint64_t weight = 0;
  for (int64_t now_us = 0; weight < 400000 && sign == CIRCLING_HARMLESS; now_us += of.hop_us) {
    for (; count < of.first + of.each_second * now_us / SECOND_US; count++)
      circling_add(&c, (uint64_t)(count / on_link));
    for (int64_t i = 0; i < count && sign == CIRCLING_HARMLESS; i++) {
      const uint64_t link = (uint64_t)(i / on_link);
      const struct slice next = message(&line, of.counts_hops ? sent++ : 0, of.bytes);
      circling_remove(&c, link);
      sign = circling_see(&c, link, next, now_us);
      circling_add(&c, link);
      weight += content_weight(next);
    }
  }
  circling_free(&c);
  bytes_free(&line);
  return sign;
}

TEST(ever_more_chains_that_repeat_themselves_on_a_link_are_a_storm)
{
  const struct chains leak = {.first = 1, .each_second = 5, .hop_us = 5000, .bytes = 1000};
  struct chains constant = leak, spread = leak, counting = leak;
  constant.first = 50;
  constant.each_second = 0;
  spread.on_link = 4;
  counting.counts_hops = true;
  assert_int_equal(circle(leak), CIRCLING_STORM);
  assert_int_equal(circle(constant), CIRCLING_HARMLESS);
  assert_int_equal(circle(spread), CIRCLING_HARMLESS);
  assert_int_equal(circle(counting), CIRCLING_HARMLESS);
}

TEST(several_large_messages_that_circle_without_latency_are_only_too_heavy)
{
  const struct chains heavy = {.first = 5, .hop_us = 200, .bytes = 10000, .on_link = 5};
  struct chains token = heavy, slow = heavy, counting = heavy;
  token.first = 1;
  slow.hop_us = 100000;
  counting.counts_hops = true;
  assert_int_equal(circle(heavy), CIRCLING_TOO_HEAVY);
  assert_int_equal(circle(token), CIRCLING_HARMLESS);
  assert_int_equal(circle(slow), CIRCLING_HARMLESS);
  assert_int_equal(circle(counting), CIRCLING_HARMLESS);
}

/* Returns whether a loop is taken for a storm that sends `count` messages after each pause, and
 * `kinds` different ones in turn. */
static bool resend(int64_t pause_us, int count, int kinds)
{
  struct resends r = {};
  struct bytes line = {};
  bool is_storm = false;
  for (int i = 0; i < 100000 && !is_storm; i++)
    is_storm = resends_see(&r, 0, message(&line, i % kinds, 0), i / count * pause_us);
  bytes_free(&line);
  return is_storm;
}

TEST(a_loop_that_resends_without_a_pause_is_a_storm)
{
  assert_true(resend(10, 1, 1));
  assert_true(resend(200, 20, 20));
  assert_false(resend(1000, 20, 1));    /* it sleeps for a millisecond */
  assert_false(resend(500, 1, 1));      /* it is cheap enough */
  assert_false(resend(10, 1, 1000));    /* each message waits for its turn */
  assert_false(resend(10, 1000000, 1)); /* it is one burst */
}

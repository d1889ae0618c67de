#include "unit.h"

#include "failing_alloc.h"
#include "sim/network/links.h"
#include "sim/observers/traffic.h"
#include "wire/json_index.h"

#define LINE(body) SLICE("{\"src\":\"a\",\"dest\":\"b\",\"body\":" body "}")

TEST(messages_leave_one_after_the_other)
{
  struct lane u = {.bytes_per_us = 2};
  assert_int_equal(links_pass_us(&u, 100, 41), 120);
  assert_int_equal(links_pass_us(&u, 110, 41), 141); /* no fraction is lost */
  assert_int_equal(links_pass_us(&u, 500, 2), 501);
}

/* A client gives node 1 the value 7, which goes on to nodes 2 and 3. Returns the last one's hops,
 * or 0 if that is not known. */
static uint32_t follow_value(void)
{
  const struct slice news = LINE("{\"count\":9,\"values\":[7],\"type\":\"news\",\"msg_id\":7}");
  struct traffic *t = traffic_new(3, SLICE("add"), 1000);
  struct reached way[3] = {0};
  uint32_t teachers = 0;
  if (t == NULL)
    return 0;
  carriers_give(&t->carriers, LINE("{\"type\":\"add\",\"element\":7,\"msg_id\":1}"), 0, 10);
  for (size_t from = 1; from <= 2; from++) {
    const uint64_t bytes = traffic_send(t, from, from + 1, news);
    assert_true(t->carriers.problem != CARRIERS_OK || bytes == news.length + 1000);
    const struct transit m = {from, from, from + 1, bytes, 10 * (int64_t)from};
    traffic_receive(t, &m, news, 0, m.sent_us + 10);
  }
  if (t->carriers.problem == CARRIERS_OK)
    assert_int_equal(carriers_trace(&t->carriers, t->carriers.first, 1, way, &teachers), 0);
  traffic_free(t);
  return way[2].hops;
}

TEST(a_value_is_followed_or_unknown_when_memory_is_out)
{
  uint32_t hops = 0;
  for (long n = 0; hops == 0 && n < 100; n++) {
    failing_alloc_after(n);
    hops = follow_value();
    failing_alloc_off();
  }
  assert_int_equal(hops, 2);
}

static int skip_text(struct json_index *index, const char *text)
{
  struct bytes scratch = {0};
  struct json_reader r;
  json_reader_init(&r, slice_of(text), JSON_MAX_DEPTH, &scratch);
  const int result = json_index_skip(index, &r);
  assert_int_equal(json_position(&r), result ? strcspn(text, "!") : 0);
  bytes_free(&scratch);
  return result;
}

TEST(an_index_takes_the_first_text_that_it_can_and_then_only_that)
{
  static const char *const refused[] = {
    "[1]", "[\"a\",\"a\"]", "[\"\\n\"]", "{\"a\":1,\"a\":2}", "[\"a\"", "7"};
  struct json_index index = {0};
  for (size_t i = 0; i < sizeof refused / sizeof *refused; i++)
    assert_int_equal(skip_text(&index, refused[i]), 0);
  assert_int_equal(skip_text(&index, "{\"a\":[1], \"b\": 2}!"), 1);
  assert_int_equal(skip_text(&index, "{\"a\":[1], \"b\": 2}"), 1);
  assert_int_equal(skip_text(&index, "{\"a\":[1]}"), 0);
  assert_true(slice_equal(json_index_find(&index, SLICE("b"))->text, SLICE("2")));
  assert_null(json_index_find(&index, SLICE("c")));
  json_index_free(&index);
}

#include "unit.h"

#include "sim/observers/carriers.h"
#include "sim/observers/numbers.h"

#define LINE(body) SLICE("{\"src\":\"a\",\"dest\":\"b\",\"body\":{" body "}}")
#define NEWS LINE("\"type\":\"news\",\"values\":[7],\"version\":99")

static uint32_t take_news(struct carriers *c, size_t from, size_t to, int64_t sent_us,
                          int64_t now_us)
{
  return carriers_take(c, NEWS,
                       &(struct passage){from, to, sent_us, now_us, now_us - sent_us, 0, 0});
}

TEST(the_items_of_a_list_are_one_field_and_ids_are_no_numbers)
{
  struct numbers n = {0};
  assert_int_equal(numbers_scan(&n, LINE("\"type\":\"t\",\"msg_id\":1,\"a\":[5,6],\"b\":7")), 0);
  assert_int_equal(n.type, numbers_type(SLICE("t")));
  assert_int_equal(numbers_count(&n), 3);
  for (size_t i = 0; i < 3; i++)
    assert_int_equal(numbers_at(&n, i).integer, 5 + i);
  assert_int_equal(numbers_at(&n, 0).path, numbers_at(&n, 1).path);
  assert_int_equal(numbers_at(&n, 1).path & 1, 1);
  assert_int_equal(numbers_at(&n, 2).path & 1, 0);
  assert_int_equal(numbers_scan(&n, SLICE("{\"body\":{\"a\":[5")), -1);
  numbers_free(&n);
}

TEST(the_type_is_that_of_the_body_however_the_line_is_written)
{
  static const char *const lines[] = {
    "{\"body\":{\"in\":{\"type\":\"no\"},\"type\":\"t\"},\"src\":\"a\"}",
    "{\"src\": \"a\", \"body\": {\"type\": \"\\u0074\"}}",
    "{\"src\":\"{\",\"x\":{\"body\":{\"type\":\"no\"}},\"body\":{\"type\":\"t\"}}",
    "{\"x\\\"body\":{\"type\":\"no\"},\"body\":{\"type\":\"t\"}}"};
  struct bytes scratch = {0};
  for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
    assert_true(slice_equal(numbers_type_name(slice_of(lines[i]), &scratch), SLICE("t")));
  assert_int_equal(numbers_type_name(SLICE("{\"body\":{\"type\":5}}"), &scratch).length, 0);
  bytes_free(&scratch);
}

TEST(a_value_is_followed_from_node_to_node)
{
  struct carriers c;
  struct reached arrivals[3];
  uint32_t teachers = 0;
  carriers_init(&c, 3, SLICE("broadcast"));
  carriers_give(&c, LINE("\"type\":\"broadcast\",\"message\":7"), 0, 100);
  const uint32_t mask = take_news(&c, 0, 1, 100, 200);
  assert_int_equal(__builtin_popcount(mask), 1); /* no client has given the version */
  assert_int_equal(take_news(&c, 1, 2, 200, 300), mask);
  assert_int_equal(take_news(&c, 0, 2, 200, 400), mask);
  assert_null(carriers_find(&c, 99));
  const struct carried_value *v = carriers_find(&c, 7);
  assert_non_null(v);
  assert_int_equal(carriers_first_us(v, mask, 2), 300);
  assert_int_equal(carriers_trace(&c, v, mask, arrivals, &teachers), 0);
  assert_int_equal(arrivals[2].arrival.from, 1);
  assert_int_equal(arrivals[2].hops, 2);
  assert_int_equal(teachers, mask);
  carriers_free(&c);
}

TEST(a_field_is_ruled_out_if_its_sender_cannot_have_had_the_value)
{
  struct carriers c;
  carriers_init(&c, 3, SLICE("broadcast"));
  carriers_give(&c, LINE("\"type\":\"broadcast\",\"message\":7"), 0, 100);
  assert_int_equal(take_news(&c, 1, 2, 100, 200), 0);
  assert_int_equal(take_news(&c, 0, 1, 200, 300), 0);
  carriers_free(&c);
}

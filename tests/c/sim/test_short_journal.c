#include "unit.h"

#include "failing_alloc.h"
#include "sim/network/short_journal.h"

#include <stdlib.h>

#define EVENT(time, kind, id, dest, body) \
  "{\"time\":" #time ",\"event\":\"" kind "\",\"id\":" #id \
  ",\"message\":{\"src\":\"n1\",\"dest\":\"" dest "\",\"body\":" body "}}\n"
#define SEND(time, id) EVENT(time, "send", id, "n2", "{}")
#define RECV(time, id) EVENT(time, "recv", id, "n2", "{}")
#define DROP(id, reason) "{\"time\":1,\"id\":" #id ",\"reason\":\"" reason "\"}\n"

#define TEN "12345,-.7,"
#define NINETY TEN TEN TEN TEN TEN TEN TEN TEN TEN
#define LONG_LIST "[" NINETY "1234567,123]"
#define CUT_LIST "[" NINETY "1234567,\"…\"]"

static void assert_short_form(const char *events, const char *drops, const char *expected)
{
  const struct journal_texts texts = {slice_of(events), slice_of(drops), 100};
  struct bytes out = {0};
  assert_int_equal(short_journal_write(&out, &texts), 0);
  assert_int_equal(bytes_append_byte(&out, '\0'), 0);
  assert_string_equal(out.data, expected);
  bytes_free(&out);
}

/* Copies the text into a block of its exact size, so that a sanitizer sees a read past the end. */
static int64_t result_of(struct slice events)
{
  char *copy = malloc(events.length);
  assert_non_null(copy);
  memcpy(copy, events.data, events.length);
  const struct journal_texts texts = {{copy, events.length}, {copy, events.length}, 0};
  struct bytes out = {0};
  const int64_t result = short_journal_write(&out, &texts);
  bytes_free(&out);
  free(copy);
  return result;
}

TEST(writes_an_empty_array_for_an_empty_journal)
{
  assert_short_form("", "", "[]");
}

TEST(lists_messages_in_the_order_of_sending_with_their_arrivals)
{
  assert_short_form(SEND(90, 7) SEND(110, 0) SEND(120, 3) RECV(130, 0) RECV(140, 7) RECV(150, 0),
                    "",
                    "[[-10,\"n1\",\"n2\",{},40],\n[10,\"n1\",\"n2\",{},30,50],\n"
                    "[20,\"n1\",\"n2\",{}]]");
}

TEST(gives_the_last_drop_only_if_no_copy_arrived)
{
  assert_short_form(SEND(100, 1) SEND(100, 2) RECV(105, 1),
                    DROP(1, "partition") DROP(2, "partition") "\n" DROP(2, "receiver-down"),
                    "[[0,\"n1\",\"n2\",{},5],\n[0,\"n1\",\"n2\",{},\"receiver-down\"]]");
}

TEST(skips_fields_before_the_message_and_needs_no_last_newline)
{
  assert_short_form("{\"time\":100,\"event\":\"send\",\"id\":1,\"queued\":9,\"message\":"
                    "{\"src\":\"a\\\"\",\"dest\":\"\",\"body\":{\"body\":{}}}}",
                    "", "[[0,\"a\\\"\",\"\",{\"body\":{}}]]");
}

#define ASSERT_BODY(dest, body, expected) \
  assert_short_form(EVENT(100, "send", 1, dest, body), "", "[[0,\"n1\",\"" dest "\"," expected "]]")
#define ASSERT_BODY_STAYS(dest, body) ASSERT_BODY(dest, body, body)

TEST(cuts_long_lists_of_numbers_in_messages_to_clients)
{
  ASSERT_BODY("c1", "{\"a\":" LONG_LIST ",\"b\":[1],\"c\":[{\"d\":" LONG_LIST "}]}",
              "{\"a\":" CUT_LIST ",\"b\":[1],\"c\":[{\"d\":" CUT_LIST "}]}");
  ASSERT_BODY_STAYS("c1", "{\"a\":[" NINETY "1234567,12]}");
  ASSERT_BODY_STAYS("c1", "{\"a\":[" NINETY TEN TEN "null]}");
  ASSERT_BODY_STAYS("n1", "{\"a\":" LONG_LIST "}");
  ASSERT_BODY_STAYS("cache", "{\"a\":" LONG_LIST "}");
}

#define SPACED "12345, -.7, "
#define SPACED_NINETY SPACED SPACED SPACED SPACED SPACED SPACED SPACED SPACED SPACED

TEST(gives_json_with_spaces_the_same_form_as_json_without)
{
  ASSERT_BODY("c1", "{\"a\": [" SPACED_NINETY "1234567, 123], \"b\" :\t[ 1 ]}",
              "{\"a\":" CUT_LIST ",\"b\":[1]}");
  ASSERT_BODY("c1", "{\"a\": [" SPACED_NINETY "1234567, 12 ]}", "{\"a\":[" NINETY "1234567,12]}");
  ASSERT_BODY("n2", "{\"a b\": \"c \\\" d\", \"e\": [" SPACED_NINETY "1234567, 123]}",
              "{\"a b\":\"c \\\" d\",\"e\":" LONG_LIST "}");
}

TEST(leaves_lists_inside_strings_alone)
{
  ASSERT_BODY_STAYS("c1", "{\"a\":\"{\\\"b\\\":" LONG_LIST "}\"}");
  ASSERT_BODY_STAYS("c1", "{\"a\":\":" LONG_LIST "\"}");
}

TEST(names_the_first_malformed_line)
{
  assert_int_equal(result_of(SLICE(SEND(1, 1) "\n" SEND(2, 2))), 2);
  assert_int_equal(result_of(SLICE(SEND(1, 1) RECV(2, 1) EVENT(3, "lost", 1, "n2", "{}"))), 3);
  assert_int_equal(result_of(SLICE(SEND(-1, 1))), 1);
  assert_int_equal(result_of(SLICE(SEND(1, 99999999999999999999))), 1);
}

TEST(refuses_a_line_that_is_cut_off_anywhere)
{
  const struct slice line = SLICE(EVENT(1, "send", 1, "c1", "\"" NINETY TEN TEN "\\"));
  for (size_t length = 1; length < line.length - 1; length++)
    assert_int_equal(result_of((struct slice){line.data, length}), 1);
  assert_int_equal(result_of(line), 0); /* the body is not validated */
}

TEST(reports_out_of_memory)
{
  struct bytes events = {0}, drops = {0}, whole = {0};
  for (int i = 0; i < 40; i++) {
    const char *pair = EVENT(1, "send", 1, "c1", "{\"a\":" LONG_LIST "}") RECV(2, 2);
    assert_int_equal(bytes_append_slice(&events, slice_of(pair)), 0);
    assert_int_equal(bytes_format(&drops, "{\"time\":1,\"id\":%d,\"reason\":\"targeted\"}\n", i),
                     0);
  }
  const struct journal_texts texts = {bytes_slice(&events), bytes_slice(&drops), 0};
  assert_int_equal(short_journal_write(&whole, &texts), 0);
  long failures = 0;
  for (int64_t result = -1; result != 0; failures += result != 0) {
    struct bytes out = {0};
    failing_alloc_after(failures);
    result = short_journal_write(&out, &texts);
    failing_alloc_off();
    assert_true(result == -1 || slice_equal(bytes_slice(&out), bytes_slice(&whole)));
    bytes_free(&out);
  }
  assert_true(failures >= 3);
  bytes_free(&events);
  bytes_free(&drops);
  bytes_free(&whole);
}

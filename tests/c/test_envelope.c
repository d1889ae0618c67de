#include "unit.h"

#include "base/bytes.h"
#include "failing_alloc.h"
#include "wire/envelope.h"
#include "wire/json_write.h"

#include <stdlib.h>
#include <string.h>

static void assert_part(struct slice s, const char *expected)
{
  if (expected == NULL) {
    assert_null(s.data);
    return;
  }
  assert_non_null(s.data);
  if (!slice_equal(s, slice_of(expected)))
    fail_msg("%.*s, expected %s", (int)s.length, s.data, expected);
}

TEST(reads_messages)
{
  static const struct {
    const char *line, *body;
    int64_t msg_id; /* 0: none */
  } cases[] = {
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":-5,\"a\":[1,{}]}}",
     "{\"msg_id\":-5,\"a\":[1,{}]}", -5},
    {" { \"b\\u006fdy\" : { } , \"dest\":\"\\u006e1\", \"src\":\"c1\", \"id\" : 7 }\r", "{ }", 0},
    {"{\"src\":\"c1\",\"dest\":\"n1\"}", "{}", 0},
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":null} and more", "{}", 0},
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":123456789012345678901234567890}}",
     "{\"msg_id\":123456789012345678901234567890}", 0},
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":1.0}}", "{\"msg_id\":1.0}", 0},
  };
  struct envelope e = {0};
  struct error why;
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    if (envelope_read(&e, slice_of(cases[i].line), &why) != 0)
      fail_msg("%s: %s", cases[i].line, why.text);
    assert_part(e.src, "c1");
    assert_part(e.dest, "n1");
    assert_part(e.body, cases[i].body);
    assert_int_equal(e.has_msg_id, cases[i].msg_id != 0);
    if (e.has_msg_id)
      assert_int_equal(e.msg_id, cases[i].msg_id);
  }
  envelope_free(&e);
}

/* In spite of the error the fields that could be read are set. */
TEST(explains_errors_and_keeps_the_fields)
{
  static const struct {
    const char *line, *why, *src, *dest;
    int64_t msg_id;
  } cases[] = {
    {"hello", "it is not JSON: byte 0: expected a value", NULL, NULL, 0},
    {"[1]", "it is not a JSON object", NULL, NULL, 0},
    {"{\"dest\":\"n1\",\"body\":{\"msg_id\":5}}", "it has no \"src\"", NULL, "n1", 5},
    {"{\"src\":\"c1\"}", "it has no \"dest\"", "c1", NULL, 0},
    {"{\"src\":1,\"dest\":\"n1\"}", "\"src\" is not a string", NULL, "n1", 0},
    {"{\"src\":\"c1\",\"dest\":[]}", "\"dest\" is not a string", "c1", NULL, 0},
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":[]}", "\"body\" is not an object", "c1", "n1", 0},
    {"{\"id\":null,\"src\":\"c1\",\"dest\":\"n1\"}", "\"id\" is not an integer", "c1", "n1", 0},
    {"{\"src\":\"c1\",\"x\":1,\"body\":{\"msg_id\":5},\"dest\":\"n1\"}",
     "it has the field \"x\" beside src, dest and body", "c1", "n1", 5},
    {"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"msg_id\":5,\"a\"}}",
     "it is not JSON: byte 46: expected ':' after a key", "c1", "n1", 5},
  };
  struct envelope e = {0};
  struct error why;
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    assert_int_equal(envelope_read(&e, slice_of(cases[i].line), &why), -1);
    assert_string_equal(why.text, cases[i].why);
    assert_part(e.src, cases[i].src);
    assert_part(e.dest, cases[i].dest);
    assert_int_equal(e.has_msg_id ? e.msg_id : 0, cases[i].msg_id);
  }
  envelope_free(&e);
}

TEST(a_line_cut_off_anywhere_is_an_error)
{
  struct slice line = SLICE("{\"id\":12,\"src\":\"c1\",\"dest\":\"n1\",\"body\":{\"type\":\"echo\","
                            "\"msg_id\":1,\"echo\":[\"a\\n\",{}],\"in_reply_to\":2}}");
  struct envelope e = {0};
  struct error why;
  for (size_t length = 0; length <= line.length; length++) {
    char *copy = malloc(length + (length == 0));
    assert_non_null(copy);
    memcpy(copy, line.data, length);
    assert_int_equal(envelope_read(&e, (struct slice){copy, length}, &why),
                     length == line.length ? 0 : -1);
    assert_part(e.src, length < 19 ? NULL : "c1");
    assert_part(e.dest, length < 31 ? NULL : "n1");
    free(copy);
  }
  envelope_free(&e);
}

TEST(out_of_memory_is_an_error_and_passes)
{
  struct slice line = SLICE("{\"src\":\"c1\",\"dest\":\"\\u006e1\",\"body\":{\"msg_id\":1}}");
  int status = -1;
  for (long n = 0; status != 0; n++) {
    struct envelope e = {0};
    struct error why;
    failing_alloc_after(n);
    status = envelope_read(&e, line, &why);
    failing_alloc_off();
    assert_true(n < 2 ? status != 0 && strstr(why.text, "out of memory") != NULL : status == 0);
    envelope_free(&e);
  }
}

TEST(a_written_line_can_be_read)
{
  static const char *const names[] = {"n1", "x", "caf\xc3\xa9", "\"\\\n\x01",
                                      "a longer name than 16"};
  struct envelope e = {0};
  struct error why;
  struct bytes line = {0};
  for (size_t i = 0; i < 25; i++) {
    line.length = 0;
    struct slice src = slice_of(names[i / 5]);
    struct slice dest = slice_of(names[i % 5]);
    struct slice body = SLICE("{\"type\":\"t\",\"msg_id\":1}");
    assert_int_equal(envelope_write(&line, src, dest, body), 0);
    assert_int_equal(envelope_read(&e, bytes_slice(&line), &why), 0);
    assert_true(slice_equal(e.src, src));
    assert_true(slice_equal(e.dest, dest));
    assert_true(slice_equal(e.body, body));
  }
  line.length = 0;
  assert_int_equal(envelope_write(&line, SLICE("\xff"), SLICE("c"), SLICE("{}")), JSON_UNENCODABLE);
  assert_int_equal(envelope_write(&line, SLICE("n"), SLICE("\xff"), SLICE("{}")), JSON_UNENCODABLE);
  assert_int_equal(line.length, 0);
  assert_int_equal(envelope_write(&line, SLICE("a\"b"), SLICE("\n"), SLICE("{}")), 0);
  assert_part(bytes_slice(&line), "{\"src\":\"a\\\"b\",\"dest\":\"\\n\",\"body\":{}}\n");
  bytes_free(&line);
  envelope_free(&e);
}

TEST(writing_out_of_memory_changes_nothing)
{
  char name[80];
  char body[200];
  memset(name, 'n', sizeof name);
  memset(body, ' ', sizeof body);
  long failures = 0;
  for (long n = 0;; n++) {
    struct bytes out = {0};
    assert_int_equal(bytes_append_slice(&out, SLICE("before")), 0);
    failing_alloc_after(n);
    int status =
      envelope_write(&out, (struct slice){name, sizeof name}, (struct slice){name, sizeof name},
                     (struct slice){body, sizeof body});
    failing_alloc_off();
    if (status != 0) {
      assert_int_equal(status, -1);
      assert_part(bytes_slice(&out), "before");
      failures++;
    }
    bytes_free(&out);
    if (status == 0)
      break;
  }
  assert_int_equal(failures, 3);
}

#include "unit.h"

#include "base/bytes.h"
#include "failing_alloc.h"
#include "wire/json_write.h"

#include <math.h>

TEST(writes_strings)
{
  const struct {
    struct slice string;
    const char *text;
  } cases[] = {
    {{NULL, 0}, "\"\""},
    {SLICE(""), "\"\""},
    {SLICE("plain"), "\"plain\""},
    {SLICE("\"\\/\b\f\n\r\t"), "\"\\\"\\\\/\\b\\f\\n\\r\\t\""},
    {SLICE("\0"), "\"\\u0000\""},
    {SLICE("a\0\x1f\x7f"), "\"a\\u0000\\u001f\x7f\""},
    {SLICE("caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80"),
     "\"caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x98\x80\""},
    {SLICE("\xc3\xa9\n\xc3\xa9"), "\"\xc3\xa9\\n\xc3\xa9\""},
    {SLICE("more than sixteen bytes\nand again more than sixteen"),
     "\"more than sixteen bytes\\nand again more than sixteen\""},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct bytes out = {0};
    assert_int_equal(json_write_string(&out, cases[i].string), 0);
    assert_slice(bytes_slice(&out), cases[i].text);
    bytes_free(&out);
  }
}

TEST(refuses_what_json_cannot_say)
{
  const struct slice bad[] = {
    SLICE("\x80"),         SLICE("text\xff"),
    SLICE("caf\xc3"),      SLICE("\xc0\x80"),
    SLICE("\xed\xa0\x80"), SLICE("\n\n\n\xf4\x90\x80\x80"),
    SLICE("\xc3\xa9\xc3"), SLICE("good text of more than sixteen bytes\n\xe2\x82"),
  };
  struct bytes out = {0};
  assert_int_equal(bytes_append_byte(&out, '['), 0);
  for (size_t i = 0; i < COUNT_OF(bad); i++) {
    assert_int_equal(json_write_string(&out, bad[i]), JSON_UNENCODABLE);
    assert_slice(bytes_slice(&out), "[");
  }
  static const double none[] = {INFINITY, -INFINITY, NAN};
  for (size_t i = 0; i < 3; i++) {
    assert_int_equal(json_write_double(&out, none[i]), JSON_UNENCODABLE);
    assert_slice(bytes_slice(&out), "[");
  }
  bytes_free(&out);
}

TEST(out_of_memory_changes_nothing)
{
  long failures = 0;
  for (long n = 0; n < 8; n++) {
    struct bytes out = {0};
    assert_int_equal(bytes_append_slice(&out, SLICE("0123456789")), 0);
    failing_alloc_after(n);
    /* The buffer grows at the beginning, and again for the escapes. */
    int status = json_write_string(&out, SLICE("\x01\x02\x03\x04\x05\x06\x07 .................."
                                               "..................................... \x01\x02"
                                               "\x03\x04\x05\x06\x07\x01\x02\x03\x04\x05\x06\x07"));
    failing_alloc_off();
    failures += status == -1;
    assert_true(status == 0 || status == -1);
    if (status != 0)
      assert_slice(bytes_slice(&out), "0123456789");
    bytes_free(&out);
  }
  assert_int_equal(failures, 2);
  struct bytes out = {0};
  failing_alloc_after(0);
  int string = json_write_string(&out, SLICE("a"));
  int empty = json_write_string(&out, SLICE(""));
  int integer = json_write_int(&out, 1);
  int number = json_write_double(&out, 1.5);
  failing_alloc_off();
  assert_int_equal(string, -1);
  assert_int_equal(empty, -1);
  assert_int_equal(integer, -1);
  assert_int_equal(number, -1);
  assert_int_equal(out.length, 0);
  bytes_free(&out);
}

TEST(escapes_a_quote_at_every_place)
{
  struct bytes out = {0};
  char text[20];
  for (size_t length = 1; length <= sizeof text; length++)
    for (size_t place = 0; place < length; place++) {
      memset(text, 'a', sizeof text);
      text[place] = '"';
      out.length = 0;
      assert_int_equal(json_write_string(&out, (struct slice){text, length}), 0);
      assert_int_equal(out.length, length + 3);
      assert_memory_equal(out.data + 1 + place, "\\\"", 2);
    }
  bytes_free(&out);
}

#include "unit.h"

#include "base/bytes.h"
#include "base/rng.h"
#include "wire/json_read.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Appends like printf. */
#if defined(__GNUC__)
__attribute__((format(printf, 2, 3)))
#endif
static void say(struct bytes *out, const char *format, ...)
{
  char text[128];
  va_list args;
  va_start(args, format);
  int length = vsnprintf(text, sizeof text, format, args);
  va_end(args);
  assert_in_range(length, 0, sizeof text - 1);
  assert_int_equal(bytes_append(out, text, (size_t)length), 0);
}

static void say_string(struct bytes *out, struct slice string)
{
  say(out, "\"");
  assert_int_equal(bytes_append_slice(out, string), 0);
  say(out, "\" ");
}

/* Reads a value, and appends it as words: { } [ ] null true false 12 2.5. "text". */
static void read_value(struct json_reader *r, struct bytes *out)
{
  static const char *const words[] = {
    [JSON_NULL] = "null ", [JSON_FALSE] = "false ", [JSON_TRUE] = "true "};
  struct number number;
  struct slice string = {0};
  int more;
  enum json_kind kind = json_peek(r);
  switch (kind) {
  case JSON_ERROR:
    fail_msg("%s", r->error);
    break;
  case JSON_NUMBER:
    assert_int_equal(json_read_number(r, &number), 0);
    if (number.is_double)
      say(out, "%.17g. ", number.real);
    else
      say(out, "%lld ", (long long)number.integer);
    break;
  case JSON_STRING:
    assert_int_equal(json_read_string(r, &string), 0);
    say_string(out, string);
    break;
  case JSON_ARRAY:
    assert_int_equal(json_enter(r), 0);
    say(out, "[ ");
    while ((more = json_next(r, ']')) == 1)
      read_value(r, out);
    assert_int_equal(more, 0);
    say(out, "] ");
    break;
  case JSON_OBJECT:
    assert_int_equal(json_enter(r), 0);
    say(out, "{ ");
    while ((more = json_next_key(r, &string)) == 1) {
      assert_int_equal(*r->key, '"');
      say_string(out, string);
      read_value(r, out);
    }
    assert_int_equal(more, 0);
    say(out, "} ");
    break;
  default:
    assert_int_equal(json_read_word(r, kind), 0);
    say(out, "%s", words[kind]);
  }
}

/* Reads a text in a block of its size, so that sanitizers notice reads behind it. */
static void read_text(struct slice text, struct bytes *out)
{
  char *copy = malloc(text.length);
  assert_non_null(copy);
  memcpy(copy, text.data, text.length);
  struct json_reader r;
  struct bytes scratch = {0};
  json_reader_init(&r, (struct slice){copy, text.length}, JSON_MAX_DEPTH, &scratch);
  read_value(&r, out);
  assert_int_equal(json_end(&r), 0);
  assert_null(r.error);
  assert_int_equal(json_position(&r), text.length);
  bytes_free(&scratch);
  free(copy);
}

static void check(struct slice text, struct slice expected)
{
  struct bytes out = {0};
  read_text(text, &out);
  if (!slice_equal(bytes_slice(&out), expected))
    fail_msg("%s: %.*s", text.data, (int)out.length, out.data);
  bytes_free(&out);
}

TEST(reads_values)
{
  static const char *const cases[][2] = {
    {"null", "null "},
    {" [ ] ", "[ ] "},
    {"{}", "{ } "},
    {"[1,-2.5,\"x\",true,false,null]", "[ 1 -2.5. \"x\" true false null ] "},
    {"{\"a\":{\"b\":[]},\"\":[{}]}", "{ \"a\" { \"b\" [ ] } \"\" [ { } ] } "},
    {"\t{ \"a\" :\r\n1 , \"b\" : [ 2 , 3 ] }\n", "{ \"a\" 1 \"b\" [ 2 3 ] } "},
    {"{\"a\":1,\"a\":2}", "{ \"a\" 1 \"a\" 2 } "},
    {"-0", "-0. "},
    {"[9223372036854775807,-9223372036854775808]", "[ 9223372036854775807 -9223372036854775808 ] "},
    {"[1.0,1e2]", "[ 1. 100. ] "},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++)
    check(slice_of(cases[i][0]), slice_of(cases[i][1]));
}

TEST(decodes_escapes)
{
  const struct slice cases[][2] = {
    {SLICE("\"\\\"\\\\\\/\\b\\f\\n\\r\\t\""), SLICE("\"\"\\/\b\f\n\r\t\" ")},
    {SLICE("\"a\\u0000b\""), SLICE("\"a\0b\" ")},
    {SLICE("\"\\u007f\\u0080\\u07ff\\u0800\""), SLICE("\"\x7f\xc2\x80\xdf\xbf\xe0\xa0\x80\" ")},
    {SLICE("\"\\ud7ff\\ue000\\uFFFF\""), SLICE("\"\xed\x9f\xbf\xee\x80\x80\xef\xbf\xbf\" ")},
    {SLICE("\"\\ud800\\udc00\""), SLICE("\"\xf0\x90\x80\x80\" ")},
    {SLICE("\"\\uD83D\\uDE00!\""), SLICE("\"\xf0\x9f\x98\x80!\" ")},
    {SLICE("\"\\udbff\\udfff\""), SLICE("\"\xf4\x8f\xbf\xbf\" ")},
    {SLICE("\"\xc3\xa9 \\u00e9 \xc3\xa9\""), SLICE("\"\xc3\xa9 \xc3\xa9 \xc3\xa9\" ")},
    {SLICE("\"\x7f\""), SLICE("\"\x7f\" ")},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++)
    check(cases[i][0], cases[i][1]);
}

TEST(skips_one_value)
{
  static const char text[] = "{\"a\":[1,{\"b\":[]}],\"c\":\"\\n\",\"d\":5} ";
  struct json_reader r;
  struct bytes scratch = {0};
  struct slice key = {0};
  json_reader_init(&r, slice_of(text), JSON_MAX_DEPTH, &scratch);
  assert_int_equal(json_enter(&r), 0);
  for (const char *name = "acd"; *name != '\0'; name++) {
    assert_int_equal(json_next_key(&r, &key), 1);
    assert_int_equal(key.length, 1);
    assert_memory_equal(key.data, name, 1);
    assert_int_equal(json_skip(&r), 0);
  }
  assert_int_equal(json_next_key(&r, &key), 0);
  assert_int_equal(json_position(&r), sizeof text - 2);
  assert_int_equal(json_end(&r), 0);
  bytes_free(&scratch);
}

TEST(wide_integers_may_be_allowed)
{
  struct json_reader r;
  struct number n = {0};
  json_reader_init(&r, SLICE("18446744073709551616,"), JSON_MAX_DEPTH, NULL);
  r.takes_wide = 1;
  assert_int_equal(json_peek(&r), JSON_NUMBER);
  assert_int_equal(json_read_number(&r, &n), 0);
  assert_true(n.is_wide);
  assert_int_equal(json_position(&r), 20);
}

static void random_space(struct rng *r, struct bytes *text)
{
  while (rng_below(r, 6) == 0)
    say(text, "%c", " \t\n\r"[rng_below(r, 4)]);
}

static void random_string(struct rng *r, struct bytes *text, struct bytes *expected)
{
  static const char *const pieces[][2] = {
    {"a", "a"},
    {"0123456789abcdef", "0123456789abcdef"},
    {"\\n", "\n"},
    {"\\\"", "\""},
    {"\xc3\xa9", "\xc3\xa9"},
    {"\\u20AC", "\xe2\x82\xac"},
    {"\\ud83d\\ude00", "\xf0\x9f\x98\x80"},
  };
  uint64_t kinds = rng_below(r, 3) == 0 ? 7 : 2;
  say(text, "\"");
  say(expected, "\"");
  for (size_t i = (size_t)rng_below(r, 6); i > 0; i--) {
    const char *const *piece = pieces[rng_below(r, kinds)];
    say(text, "%s", piece[0]);
    say(expected, "%s", piece[1]);
  }
  say(text, "\"");
  say(expected, "\" ");
}

/* Writes a random value, and the words that read_value must write for it. */
static void random_value(struct rng *r, struct bytes *text, struct bytes *expected, int depth)
{
  static const char *const words[] = {"null", "true", "false"};
  random_space(r, text);
  uint64_t kind = rng_below(r, depth < 5 ? 7 : 4);
  if (kind == 0) {
    const char *word = words[rng_below(r, 3)];
    say(text, "%s", word);
    say(expected, "%s ", word);
  } else if (kind == 1) {
    long long integer = (long long)((int64_t)rng_next(r) >> rng_below(r, 64));
    say(text, "%lld", integer);
    say(expected, "%lld ", integer);
  } else if (kind == 2) {
    double number = (rng_unit(r) - 0.5) * 1e6;
    say(text, "%.17g%s", number, rng_below(r, 2) == 0 ? "e0" : "E+00");
    say(expected, "%.17g. ", number);
  } else if (kind == 3) {
    random_string(r, text, expected);
  } else {
    int is_object = kind == 6;
    say(text, is_object ? "{" : "[");
    say(expected, is_object ? "{ " : "[ ");
    random_space(r, text);
    for (size_t i = (size_t)rng_below(r, 5); i > 0; i--) {
      if (is_object) {
        random_string(r, text, expected);
        random_space(r, text);
        say(text, ":");
      }
      random_value(r, text, expected, depth + 1);
      if (i > 1) {
        say(text, ",");
        random_space(r, text);
      }
    }
    say(text, is_object ? "}" : "]");
    say(expected, is_object ? "} " : "] ");
  }
  random_space(r, text);
}

TEST(reads_random_texts)
{
  struct rng r;
  struct bytes text = {0}, expected = {0};
  rng_init(&r, 8259, "texts");
  for (int i = 0; i < 10000; i++) {
    text.length = expected.length = 0;
    random_value(&r, &text, &expected, 0);
    check(bytes_slice(&text), bytes_slice(&expected));
  }
  bytes_free(&text);
  bytes_free(&expected);
}

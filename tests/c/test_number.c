#include "unit.h"

#include "base/rng.h"
#include "wire/json_read.h"
#include "wire/number.h"

#include <float.h>
#include <locale.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static uint64_t bits_of(double value)
{
  uint64_t bits;
  memcpy(&bits, &value, sizeof bits);
  return bits;
}

static double double_of(uint64_t bits)
{
  double value;
  memcpy(&value, &bits, sizeof value);
  return value;
}

/* Compares the bits: -0.0 is not the same as 0.0. */
static void assert_same_double(double a, double b, const char *text)
{
  if (bits_of(a) != bits_of(b))
    fail_msg("%s: %.17g, expected %.17g", text, a, b);
}

static struct json_reader reader; /* of the last call of parse */

/* The whole text must be a number. */
static int parse(struct slice text, struct number *n)
{
  static struct bytes scratch;
  json_reader_init(&reader, text, 0, &scratch);
  int result = json_read_number(&reader, n);
  bytes_free(&scratch);
  return json_position(&reader) == text.length ? result : -1;
}

/* Reads a text that must be a double, not an integer. */
static double read_double(const char *text)
{
  struct number n;
  if (parse(slice_of(text), &n) != 0 || !n.is_double)
    fail_msg("%.60s: not a double", text);
  return n.real;
}

TEST(integers_of_64_bits_stay_integers)
{
  static const struct {
    const char *text;
    int64_t value;
  } cases[] = {
    {"0", 0},
    {"7", 7},
    {"-1", -1},
    {"10", 10},
    {"9007199254740993", 9007199254740993}, /* 2^53 + 1 is no double */
    {"999999999999999999", 999999999999999999},
    {"1000000000000000000", 1000000000000000000},
    {"9223372036854775807", INT64_MAX},
    {"-9223372036854775807", -INT64_MAX},
    {"-9223372036854775808", INT64_MIN},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct number n;
    assert_int_equal(parse(slice_of(cases[i].text), &n), 0);
    assert_false(n.is_double);
    assert_true(n.integer == cases[i].value);
  }
}

TEST(minus_zero_keeps_its_sign)
{
  assert_same_double(read_double("-0"), -0.0, "-0");
  assert_same_double(read_double("-0.0"), -0.0, "-0.0");
  assert_same_double(read_double("-0e99"), -0.0, "-0e99");
  assert_same_double(read_double("0.0"), 0.0, "0.0");
  assert_same_double(read_double("-1e-999"), -0.0, "-1e-999");
}

TEST(doubles_are_the_nearest_ones)
{
  static const struct {
    const char *text;
    double value;
  } cases[] = {
    {"1.0", 1.0},
    {"-2.50", -2.5},
    {"1E2", 100.0},
    {"1e+2", 100.0},
    {"100e-2", 1.0},
    {"0.1", 0.1},
    {"0.000123", 0.000123},
    {"123e65", 123e65},
    {"1e22", 1e22},
    {"1e23", 1e23},
    {"1e27", 1e27},
    {"1e28", 1e28},
    {"1e-27", 1e-27},
    {"1e-28", 1e-28},
    {"3.141592653589793238462643383279", 0x1.921fb54442d18p+1},
    {"9007199254740993.0", 9007199254740992.0},   /* halfway, to even */
    {"9007199254740993.001", 9007199254740994.0}, /* and just above */
    {"9007199254740995.0", 9007199254740996.0},
    {"1.00000000000000011102230246251565404236316680908203124", 1.0},
    {"1.00000000000000011102230246251565404236316680908203125", 1.0},
    {"1.00000000000000011102230246251565404236316680908203126", 0x1.0000000000001p0},
    {"18446744073709551615.0", 18446744073709551616.0},
    {"9999999999999999999e0", 1e19},
    {"1e308", 1e308},
    {"0.00001e313", 1e308},
    {"1234567890123456789e-340", 1234567890123456789e-340},
    {"1.7976931348623157e308", DBL_MAX},
    {"1.7976931348623158e308", DBL_MAX},
    {"2.2250738585072014e-308", DBL_MIN},
    {"2.2250738585072011e-308", 0x0.fffffffffffffp-1022},
    {"5e-324", 0x1p-1074},
    {"3e-324", 0x1p-1074},
    {"2e-324", 0.0},
    {"0e999999999999999999999", 0.0},
    {"1e-999999999999999999999", 0.0},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++)
    assert_same_double(read_double(cases[i].text), cases[i].value, cases[i].text);
}

/* An exponent can cancel 20000 zeros, and a digit behind 20000 zeros can decide the rounding. */
TEST(long_texts_are_read_exactly)
{
  enum { ZEROS = 20000 };
  static char text[ZEROS + 200];
  char zeros[ZEROS + 1];
  memset(zeros, '0', ZEROS);
  zeros[ZEROS] = '\0';
  (void)snprintf(text, sizeof text, "123%se-%d", zeros, ZEROS);
  assert_same_double(read_double(text), 123.0, "123000..e-20000");
  (void)snprintf(text, sizeof text, "0.%s123e%d", zeros, ZEROS + 3);
  assert_same_double(read_double(text), 123.0, "0.000..123e20003");
  (void)snprintf(text, sizeof text, "0.%s", zeros);
  assert_same_double(read_double(text), 0.0, "0.000..");
  const char *half = "1.00000000000000011102230246251565404236316680908203125";
  (void)snprintf(text, sizeof text, "%s%s", half, zeros);
  assert_same_double(read_double(text), 1.0, "half and zeros");
  (void)snprintf(text, sizeof text, "%s%s1", half, zeros);
  assert_same_double(read_double(text), 0x1.0000000000001p0, "half, zeros and 1");
}

TEST(errors_have_a_position_and_a_reason)
{
  static const struct {
    const char *text;
    int position;
    const char *why;
  } cases[] = {
    {"", 0, "expected a digit"},
    {"-", 1, "expected a digit"},
    {"-x", 1, "expected a digit"},
    {"01", 0, "a number does not begin with 0"},
    {"1.", 2, "expected a digit after '.'"},
    {"1e", 2, "expected a digit in the exponent"},
    {"1.5E+", 5, "expected a digit in the exponent"},
    {"9223372036854775808", 0, "integer does not fit in 64 bits"},
    {"-9223372036854775809", 0, "integer does not fit in 64 bits"},
    {"18446744073709551616", 0, "integer does not fit in 64 bits"},
    {"1e309", 0, "number is too large for a double"},
    {"1.7976931348623159e308", 0, "number is too large for a double"},
    {"1e999999999999999999999", 0, "number is too large for a double"},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct number n;
    assert_int_equal(parse(slice_of(cases[i].text), &n), -1);
    assert_string_equal(reader.error, cases[i].why);
    assert_int_equal(reader.error_position, cases[i].position);
  }
}

TEST(reads_no_further_than_the_number_or_the_end)
{
  struct number n;
  (void)parse(SLICE("12,"), &n);
  assert_int_equal(json_position(&reader), 2);
  (void)parse(SLICE("12.5e1}"), &n);
  assert_int_equal(json_position(&reader), 6);
  assert_int_equal(parse(SLICE("1 "), &n), -1);
  for (size_t length = 1; length <= 7; length++) { /* 1 12 12. 12.5 12.5e 12.5e+ 12.5e+1 */
    int whole = length != 3 && length != 5 && length != 6;
    assert_int_equal(parse((struct slice){"12.5e+1", length}, &n), whole ? 0 : -1);
  }
}

TEST(only_integers_of_64_bits_are_integers)
{
  static const char *const others[] = {"", "-0", "1.0", "1e3", "01", "1 ", "9223372036854775808"};
  int64_t value = 0;
  assert_true(number_is_int(SLICE("-17"), &value));
  assert_int_equal(value, -17);
  for (size_t i = 0; i < COUNT_OF(others); i++)
    assert_false(number_is_int(slice_of(others[i]), &value));
}

/* Writes random digits with a random point and exponent. */
static void random_number(struct rng *r, char *out)
{
  char *p = out;
  if (rng_below(r, 4) == 0)
    *p++ = '-';
  size_t digits = 1 + rng_below(r, rng_below(r, 8) == 0 ? 40 : 20);
  *p++ = (char)('0' + rng_below(r, 10));
  if (p[-1] != '0')
    for (; digits > 1; digits--)
      *p++ = (char)('0' + rng_below(r, 10));
  if (rng_below(r, 2) == 0) {
    *p++ = '.';
    size_t zeros = rng_below(r, 8);
    for (size_t i = 1 + rng_below(r, 18); i > 0; i--)
      *p++ = i > zeros ? (char)('0' + rng_below(r, 10)) : '0';
  }
  if (rng_below(r, 2) == 0)
    p += sprintf(p, "e%d", (int)rng_below(r, 80) - 40);
  *p = '\0';
}

TEST(agrees_with_the_library_on_random_texts)
{
  struct rng r;
  rng_init(&r, 20260, "number");
  for (int i = 0; i < 200000; i++) {
    char text[128];
    random_number(&r, text);
    struct number n;
    int status = parse(slice_of(text), &n);
    if (strpbrk(text, ".e") != NULL) {
      assert_int_equal(status, 0);
      assert_true(n.is_double);
      assert_same_double(n.real, strtod(text, NULL), text);
    } else if (status == 0 && !n.is_double) {
      char again[32];
      (void)snprintf(again, sizeof again, "%lld", (long long)n.integer);
      assert_string_equal(again, text);
    } else if (status == 0) {
      assert_string_equal(text, "-0");
    } else {
      assert_true(strlen(text) >= 19);
    }
  }
}

/* --- writing ---------------------------------------------------------------- */

TEST(writes_integers)
{
  struct rng r;
  rng_init(&r, 1, "integers");
  for (int i = 0; i < 100000; i++) {
    int64_t value = i < 2 ? INT64_MIN + i : (int64_t)rng_next(&r) >> rng_below(&r, 64);
    char text[NUMBER_INT_MAX + 1], expected[32];
    text[number_write_int(text, value)] = '\0';
    (void)snprintf(expected, sizeof expected, "%lld", (long long)value);
    assert_string_equal(text, expected);
  }
}

TEST(writes_doubles_so_that_they_stay_doubles)
{
  static const struct {
    double value;
    const char *text;
  } cases[] = {
    {0.0, "0.0"},
    {-0.0, "-0.0"},
    {1.0, "1.0"},
    {-1.5, "-1.5"},
    {100.0, "100.0"},
    {0.1, "0.1"},
    {0.0001, "0.0001"},
    {0.00012345, "0.00012345"},
    {0.00001, "1e-05"},
    {123456.789, "123456.789"},
    {1.0 / 3.0, "0.3333333333333333"},
    {2.0 / 3.0, "0.6666666666666666"},
    {0.1 + 0.2, "0.30000000000000004"},
    {2251799813685248.5, "2251799813685248.5"},
    {9007199254740991.0, "9007199254740991.0"},
    {9007199254740992.0, "9007199254740992.0"},
    {9999999999999998.0, "9999999999999998.0"},
    {1e15, "1e+15"},
    {1e16, "1e+16"},
    {1e23, "1e+23"},
    {1.2345e-7, "1.2345e-07"},
    {-1e100, "-1e+100"},
    {DBL_MIN, "2.2250738585072014e-308"},
    {-DBL_MAX, "-1.7976931348623157e+308"},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    char text[NUMBER_DOUBLE_MAX + 1];
    text[number_write_double(text, cases[i].value)] = '\0';
    assert_string_equal(text, cases[i].text);
  }
  char text[NUMBER_DOUBLE_MAX];
  assert_int_equal(number_write_double(text, INFINITY), 0);
  assert_int_equal(number_write_double(text, -INFINITY), 0);
  assert_int_equal(number_write_double(text, NAN), 0);
}

TEST(doubles_read_back_the_same)
{
  struct rng r;
  rng_init(&r, 4711, "doubles");
  for (int i = 0; i < 100000; i++) {
    double value = double_of(rng_next(&r) & UINT64_MAX << rng_below(&r, 52));
    if (i % 2 == 0 || !isfinite(value))
      value = (double)rng_below(&r, 100000000) / 1000;
    char text[NUMBER_DOUBLE_MAX + 1];
    text[number_write_double(text, value)] = '\0';
    assert_same_double(read_double(text), value, text);
  }
}

TEST(millionths_have_the_text_of_printf)
{
  struct rng r;
  rng_init(&r, 4711, "millionths");
  for (int i = 0; i < 20000; i++) {
    const double value = (double)(rng_below(&r, 1000000000000000) >> rng_below(&r, 50)) / 1e6;
    char text[NUMBER_DOUBLE_MAX + 1], expected[NUMBER_DOUBLE_MAX + 1];
    text[number_write_double(text, value)] = '\0';
    (void)snprintf(expected, sizeof expected, "%.15g%s", value, value == floor(value) ? ".0" : "");
    assert_string_equal(text, expected);
    assert_same_double(read_double(text), value, text);
  }
}

/* The text of a double by the C library alone: the fewest of 15 to 17 digits that read back. */
static void write_by_library(char *out, double value)
{
  for (int digits = 15; digits <= 17; digits++) {
    (void)sprintf(out, "%.*g", digits, value);
    if (strtod(out, NULL) == value)
      break;
  }
  if (strpbrk(out, ".e") == NULL)
    memcpy(out + strlen(out), ".0", 3);
}

static void assert_as_the_library(double value)
{
  char text[NUMBER_DOUBLE_MAX + 1], expected[NUMBER_DOUBLE_MAX + 1];
  text[number_write_double(text, value)] = '\0';
  write_by_library(expected, value);
  assert_string_equal(text, expected);
  assert_same_double(read_double(text), value, text);
}

TEST(doubles_without_an_exponent_have_the_text_of_printf)
{
  struct rng r;
  rng_init(&r, 7, "plain doubles");
  for (int i = 0; i < 100000; i++) {
    /* Few bits make ties between two decimal texts likely. */
    const uint64_t mantissa = (rng_next(&r) >> 11 | 1ULL << 52) & UINT64_MAX << rng_below(&r, 53);
    const double value = ldexp((double)mantissa, (int)rng_below(&r, 68) - 68);
    assert_as_the_library(i % 2 == 0 ? value : -value);
  }
}

TEST(the_neighbours_of_powers_have_the_text_of_printf)
{
  for (int power = -20; power <= 56; power++)
    for (uint64_t step = 0; step <= 40; step++) {
      char ten[16];
      (void)snprintf(ten, sizeof ten, "1e%d", power);
      assert_as_the_library(double_of(bits_of(strtod(ten, NULL)) + step - 20));
      assert_as_the_library(double_of(bits_of(ldexp(1, power)) + step - 20));
    }
}

/* Such a text is halfway between two doubles, or one in its last digit away from there. */
TEST(decimals_near_a_tie_are_read_as_the_library_does)
{
  struct rng r;
  rng_init(&r, 8, "ties");
  for (int i = 0; i < 50000; i++) {
    const int decimals = 1 + (int)rng_below(&r, 3);
    const uint64_t halves = rng_next(&r) >> 10 | 1ULL << 53 | 1;
    const uint64_t scale = decimals == 1 ? 10 : decimals == 2 ? 100 : 1000;
    const uint64_t digits = halves * (scale >> decimals) + rng_below(&r, 3) - 1;
    char text[32];
    const int length = snprintf(text, sizeof text, "%llu", (unsigned long long)digits);
    memmove(text + length - decimals + 1, text + length - decimals, (size_t)decimals + 1);
    text[length - decimals] = '.';
    assert_same_double(read_double(text), strtod(text, NULL), text);
  }
}

TEST(the_locale_does_not_matter)
{
  static const char *const names[] = {"de_DE.UTF-8", "fr_FR.UTF-8", "de_DE.utf8", "fr_FR.utf8",
                                      "de_DE",       "nl_NL.UTF-8", "ru_RU.UTF-8"};
  const char *comma = NULL;
  for (size_t i = 0; comma == NULL && i < COUNT_OF(names); i++)
    if (setlocale(LC_ALL, names[i]) != NULL && localeconv()->decimal_point[0] == ',')
      comma = names[i];
  if (comma == NULL)
    unit_skip("no locale with a decimal comma is installed");
  char text[NUMBER_DOUBLE_MAX + 1];
  text[number_write_double(text, 1.5e-300)] = '\0';
  double back = read_double("1.5e-300");
  (void)setlocale(LC_ALL, "C");
  assert_string_equal(text, "1.5e-300");
  assert_same_double(back, 1.5e-300, comma);
}

#include "wire/number.h"

#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef unsigned _BitInt(128) uint128;

/* Between these, printf writes no exponent, and 17 digits need less than 128 bits on their way. */
static constexpr double MIN_PLAIN = 1e-4;
static constexpr double MAX_PLAIN = 1e14;

static const uint64_t powers_of_ten[NUMBER_DECIMAL_DIGITS + 1] = {
  (uint64_t)1e0,  (uint64_t)1e1,  (uint64_t)1e2,  (uint64_t)1e3,  (uint64_t)1e4,
  (uint64_t)1e5,  (uint64_t)1e6,  (uint64_t)1e7,  (uint64_t)1e8,  (uint64_t)1e9,
  (uint64_t)1e10, (uint64_t)1e11, (uint64_t)1e12, (uint64_t)1e13, (uint64_t)1e14,
  (uint64_t)1e15, (uint64_t)1e16, (uint64_t)1e17, (uint64_t)1e18, (uint64_t)1e19};

ALWAYS_INLINE int count_digits(uint64_t value)
{
  const int at_least = (64 - __builtin_clzll(value | 1)) * 1233 / 4096; /* log10(2) of the bits */
  return at_least + ((value | 1) >= powers_of_ten[at_least]);
}

/* Writes the digits of a value in front of `end`. */
ALWAYS_INLINE void write_digits(char *end, uint64_t value)
{
  static const char pairs[] = "00010203040506070809101112131415161718192021222324"
                              "25262728293031323334353637383940414243444546474849"
                              "50515253545556575859606162636465666768697071727374"
                              "75767778798081828384858687888990919293949596979899";
  for (; value >= 10000; value /= 10000) {
    const uint32_t four = (uint32_t)(value % 10000);
    memcpy(end -= 2, pairs + (size_t)(four % 100) * 2, 2);
    memcpy(end -= 2, pairs + (size_t)(four / 100) * 2, 2);
  }
  if (value >= 100) {
    memcpy(end -= 2, pairs + value % 100 * 2, 2);
    value /= 100;
  }
  if (value >= 10)
    memcpy(end - 2, pairs + value * 2, 2);
  else
    end[-1] = (char)('0' + value);
}

size_t number_write_int(char *out, int64_t value)
{
  const uint64_t size = value < 0 ? 0 - (uint64_t)value : (uint64_t)value;
  const size_t length = (size_t)count_digits(size) + (value < 0);
  *out = '-';
  write_digits(out + length, size);
  return length;
}

double number_from_decimal(uint64_t digits, int decimals)
{
  const uint64_t scale = powers_of_ten[decimals];
  if (digits <= 1ULL << DBL_MANT_DIG) /* both sides are exact, so it rounds once (Clinger, 1990) */
    return (double)digits / (double)scale;
  /* The quotient gets 62 or 63 bits. Its lowest bit also stands for the remainder, so that the
   * conversion to 53 bits never takes a quotient that was cut off for a tie. */
  const int digits_shift = __builtin_clzll(digits), scale_shift = __builtin_clzll(scale);
  const uint128 dividend = (uint128)(digits << digits_shift) << 62;
  const uint64_t divisor = scale << scale_shift;
  const uint64_t quotient = (uint64_t)(dividend / divisor);
  const bool has_remainder = (uint128)quotient * divisor != dividend;
  const double power_of_two = (double)(1ULL << scale_shift) / (double)(1ULL << digits_shift);
  return (double)(int64_t)(quotient | has_remainder) * 0x1p-62 * power_of_two;
}

/* The number digits / 10^decimals. */
struct decimal {
  uint64_t digits;
  int decimals;
};

/* Rounds a positive value to a number of decimals, and to more until it reads back as the same
 * double. It rounds as printf does: exactly, and a tie to the even neighbour. */
static struct decimal round_to_read_back(double value, int decimals)
{
  constexpr int FRACTION_BITS = DBL_MANT_DIG - 1;
  uint64_t bits;
  memcpy(&bits, &value, sizeof bits);
  const uint64_t mantissa = (bits & ((1ULL << FRACTION_BITS) - 1)) | 1ULL << FRACTION_BITS;
  /* value * 10^decimals is mantissa * fives / 2^shift, and the next double is `fives` further. The
   * gap below a power of two is smaller, but in our range those have an exact text. */
  uint64_t fives = powers_of_ten[decimals] >> decimals;
  int shift = FRACTION_BITS + DBL_MAX_EXP - 1 - (int)(bits >> FRACTION_BITS) - decimals;
  for (;; decimals++, fives *= 5, shift--) {
    const uint128 exact = (uint128)mantissa * fives;
    const uint64_t one = 1ULL << shift, rest = (uint64_t)exact & (one - 1);
    const uint64_t error = rest < one - rest ? rest : one - rest;
    if (2 * error < fives) {
      const uint64_t below = (uint64_t)(exact >> shift);
      return (struct decimal){below + (2 * rest + below % 2 > one), decimals};
    }
  }
}

/* Writes a value from MIN_PLAIN to MAX_PLAIN with 15 digits, or as many more as it needs. It leaves
 * out the zeros at the end, except for one right after the point. */
static size_t write_plain(char *out, double value)
{
  const uint64_t whole = (uint64_t)(int64_t)value;
  const int point = count_digits(whole);
  /* Each of these doubles is the first one above its power of ten. */
  const int zeros = (value < 1) + (value < 0.1) + (value < 0.01) + (value < 0.001);
  struct decimal d = round_to_read_back(value, DBL_DIG - point + zeros);
  uint64_t fraction = whole == 0 ? d.digits : d.digits - whole * powers_of_ten[d.decimals];
  for (; d.decimals > 4 && fraction % 10000 == 0; d.decimals -= 4)
    fraction /= 10000;
  for (; d.decimals > 1 && fraction % 10 == 0; d.decimals--)
    fraction /= 10;
  const size_t length = (size_t)point + 1 + (size_t)d.decimals;
  memset(out, '0', NUMBER_INT_MAX);
  write_digits(out + point, whole);
  out[point] = '.';
  write_digits(out + length, fraction);
  return length;
}

size_t number_write_double(char *out, double value)
{
  int length = 0;
  if (!isfinite(value))
    return 0;
  if (fabs(value) >= MIN_PLAIN && fabs(value) < MAX_PLAIN) { /* the same text as below, but fast */
    const size_t sign = value < 0;
    *out = '-';
    return sign + write_plain(out + sign, fabs(value));
  }
  for (int digits = 15; digits <= 17; digits++) { /* 17 always read back as the same double */
    length = snprintf(out, NUMBER_DOUBLE_MAX, "%.*g", digits, value);
    if (digits == 17 || strtod(out, nullptr) == value)
      break;
  }
  if (out[strcspn(out, ".e")] == '\0') {
    memcpy(out + length, ".0", 2);
    length += 2;
  }
  return (size_t)length;
}

int number_is_int(struct slice text, int64_t *out)
{
  char digits[NUMBER_INT_MAX + 1] = "";
  if (text.length == 0 || text.length > NUMBER_INT_MAX || text.data[0] == '"')
    return 0;
  memcpy(digits, text.data, text.length);
  *out = strtoll(digits, nullptr, 10);
  return slice_equal(text, (struct slice){digits, number_write_int(digits, *out)});
}

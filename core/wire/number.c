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
  for (; value >= 100; value /= 100)
    memcpy(end -= 2, pairs + value % 100 * 2, 2);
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

/* Returns value * 10^decimals, rounded as printf does: exactly, and a tie to the even neighbour. */
static uint64_t scale_and_round(double value, int decimals)
{
  int exponent;
  const uint64_t mantissa = (uint64_t)(int64_t)(frexp(value, &exponent) * 0x1p53);
  /* 10^20 has more than 64 bits, so multiply by 5^decimals, and shift by that much less. */
  const uint64_t power_of_five =
    decimals == 0 ? 1 : 5 * (powers_of_ten[decimals - 1] >> (decimals - 1));
  const uint128 exact = (uint128)mantissa * power_of_five;
  const int shift = DBL_MANT_DIG - exponent - decimals;
  const uint128 below_half = ((uint128)1 << (shift - 1)) - 1, is_odd = exact >> shift & 1;
  return (uint64_t)((exact + below_half + is_odd) >> shift);
}

/* Writes digits / 10^decimals with exactly that many decimals, of which there is at least one. */
static size_t write_with_point(char *out, uint64_t digits, int decimals)
{
  const int count = count_digits(digits);
  const size_t whole = count > decimals ? (size_t)(count - decimals) : 1;
  const size_t length = whole + 1 + (size_t)decimals;
  memset(out, '0', NUMBER_INT_MAX);
  write_digits(out + length, digits);
  for (size_t i = 0; i < whole; i++)
    out[i] = out[i + 1];
  out[whole] = '.';
  return length;
}

/* Writes digits / 10^decimals, without zeros at its end, but with a digit after the point. */
static size_t write_decimal(char *out, uint64_t digits, int decimals)
{
  for (; decimals >= 4 && digits % 10000 == 0; decimals -= 4)
    digits /= 10000;
  for (; decimals >= 1 && digits % 10 == 0; decimals--)
    digits /= 10;
  if (decimals == 0)
    return write_with_point(out, digits * 10, 1);
  return write_with_point(out, digits, decimals);
}

/* Writes a value from MIN_PLAIN to MAX_PLAIN with 15 digits, or as many more as it needs. */
static size_t write_plain(char *out, double value)
{
  int decimals = 14; /* for 15 digits, if the value is from 1 to 10 */
  if (value < 1)     /* each of these doubles is the first one above its power of ten */
    decimals += 1 + (value < 0.1) + (value < 0.01) + (value < 0.001);
  else
    decimals -= count_digits((uint64_t)(int64_t)value) - 1;
  const int most = decimals + 2; /* 17 digits always read back as the same double */
  uint64_t digits = scale_and_round(value, decimals);
  while (decimals < most && number_from_decimal(digits, decimals) != value)
    digits = scale_and_round(value, ++decimals);
  return write_decimal(out, digits, decimals);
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

#include "wire/number.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MILLION = 1000000 };

size_t number_write_int(char *out, int64_t value)
{
  static const char pairs[] = "00010203040506070809101112131415161718192021222324"
                              "25262728293031323334353637383940414243444546474849"
                              "50515253545556575859606162636465666768697071727374"
                              "75767778798081828384858687888990919293949596979899";
  uint64_t left = value < 0 ? 0 - (uint64_t)value : (uint64_t)value;
  size_t length = value < 0 ? 2 : 1;
  for (uint64_t power = 10; power <= left; power *= 10)
    length++;
  char *p = out + length;
  *out = '-';
  for (; left >= 100; left /= 100)
    memcpy(p -= 2, pairs + left % 100 * 2, 2);
  if (left >= 10)
    memcpy(p - 2, pairs + left * 2, 2);
  else
    p[-1] = (char)('0' + left);
  return length;
}

/* Writes a positive number of millionths, without the zeros at its end. */
static size_t write_millionths(char *out, int64_t count)
{
  const size_t point = number_write_int(out, count / MILLION);
  size_t length = point + number_write_int(out + point, MILLION + count % MILLION);
  out[point] = '.'; /* over the 1 of MILLION, which has kept the leading zeros */
  while (length > point + 2 && out[length - 1] == '0')
    length--;
  return length;
}

size_t number_write_double(char *out, double value)
{
  int length = 0;
  if (!isfinite(value))
    return 0;
  if (value >= 1e-4 && value < 1e9) { /* times get the same text as below, and much faster */
    const int64_t count = (int64_t)(value * (double)MILLION + 0.5); // NOLINT: positive, and checked
    if ((double)count / (double)MILLION == value)
      return write_millionths(out, count);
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

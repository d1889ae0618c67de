/* number.h - the JSON text of numbers. It reads back as the same integer or double. The locale must
 * be "C", which is the default. */
#ifndef HEARSAY_WIRE_NUMBER_H
#define HEARSAY_WIRE_NUMBER_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdint.h>

/* Bytes that are enough for the text of any int64_t, and of any double. */
enum { NUMBER_INT_MAX = 20, NUMBER_DOUBLE_MAX = 32 };

/* 64 bits hold any number of this many digits. */
enum { NUMBER_DECIMAL_DIGITS = 19 };

/* The double nearest to digits / 10^decimals, for at most NUMBER_DECIMAL_DIGITS decimals. */
double number_from_decimal(uint64_t digits, int decimals);

/* Whether the whole text is a 64-bit integer. If so, *out is its value. */
int number_is_int(struct slice text, int64_t *out);

/* Each writes a number and returns the length of the text, which has no zero at its end. A double
 * has a '.' or an exponent, so it never reads back as an integer. Infinity and NaN have no text: 0
 * is returned. */
size_t number_write_int(char *out, int64_t value);
size_t number_write_double(char *out, double value);

#endif

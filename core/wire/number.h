/* number.h - numbers as JSON text, both ways. An integer stays a 64-bit integer, and a double stays
 * the same double. The C locale must be "C", as it is unless a program calls setlocale. */
#ifndef HEARSAY_WIRE_NUMBER_H
#define HEARSAY_WIRE_NUMBER_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdint.h>

/* Bytes that are enough for the text of any int64_t, and of any double. */
enum { NUMBER_INT_MAX = 20, NUMBER_DOUBLE_MAX = 32 };

/* Whether the whole text is an integer, and which. */
int number_is_int(struct slice text, int64_t *out);

/* Each writes a number and returns the length of the text, which has no zero at its end. A double
 * has a '.' or an exponent, so it never reads back as an integer. Infinity and NaN have no text: 0
 * is returned. */
size_t number_write_int(char *out, int64_t value);
size_t number_write_double(char *out, double value);

#endif

/* json_write.h - appends JSON strings and numbers to a buffer.
 *
 * Every function returns 0; -1 on out of memory; or JSON_UNENCODABLE for a value that JSON cannot
 * express. On failure the buffer is unchanged. */
#ifndef HEARSAY_WIRE_JSON_WRITE_H
#define HEARSAY_WIRE_JSON_WRITE_H

#include "base/bytes.h"

#include <stdint.h>

#define JSON_UNENCODABLE (-2)

/* Writes a string with its quotes. Bytes that are not valid UTF-8 are JSON_UNENCODABLE, because the
 * receiver would refuse the whole line. O(length). */
int json_write_string(struct bytes *out, struct slice string);

/* The same, with a question mark for each of those bytes. */
int json_write_any_string(struct bytes *out, struct slice string);

int json_write_int(struct bytes *out, int64_t value);

/* Writes a text that reads back as the same double. Infinity and NaN are JSON_UNENCODABLE. */
int json_write_double(struct bytes *out, double value);

#endif

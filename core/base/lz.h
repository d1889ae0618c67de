/* lz.h - compression for the files inside the executable (LZ77; Ziv and Lempel, 1977).
 *
 * Packed data is a list of these:
 *
 *   | n < 128  | n + 1 bytes |           these bytes
 *   | n >= 128 | distance, 2 bytes LE |  n - 124 bytes, the same as `distance` bytes earlier */
#ifndef HEARSAY_BASE_LZ_H
#define HEARSAY_BASE_LZ_H

#include "base/bytes.h"

/* Appends the packed form of `plain` to `out`. Returns 0, or -1 on out of memory. */
[[nodiscard]] int lz_pack(struct slice plain, struct bytes *out);

/* Unpacks data into `out`. `size_bytes` is the size of the original. It does not validate `packed`,
 * so use it only for data that the build has made. */
void lz_unpack(const char *packed, char *out, size_t size_bytes);

#endif

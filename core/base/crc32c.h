/* crc32c.h - the Castagnoli checksum (RFC 3720, appendix B.4).
 *
 * It finds every burst of up to 32 flipped bits, and every pair and triple of flipped bits in a
 * record of ordinary size. It does not protect against deliberate changes. */
#ifndef HEARSAY_BASE_CRC32C_H
#define HEARSAY_BASE_CRC32C_H

#include <stddef.h>
#include <stdint.h>

/* Extends the checksum `crc` by `length` bytes. Start with 0. O(length). */
uint32_t crc32c(uint32_t crc, const void *data, size_t length);

/* The same without the processor's instruction, which crc32c uses where there is one. */
uint32_t crc32c_portable(uint32_t crc, const void *data, size_t length);

#endif

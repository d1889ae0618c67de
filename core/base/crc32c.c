/* The portable version takes eight bytes a step, with a table for each ("slicing by 8"). Bits are
 * reflected: the polynomial 0x1edc6f41 is 0x82f63b78 here. */
#include "base/crc32c.h"

#include <stdatomic.h>
#include <string.h>

#if defined(__x86_64__)
#include <cpuid.h>
#define ADD_WORD(crc, word) __asm__("crc32q %1, %0" : "+r"(crc) : "r"(word))
#define ADD_BYTE(crc, byte) __asm__("crc32b %b1, %k0" : "+r"(crc) : "r"(byte))

static int has_instruction(void)
{
  unsigned a, b, c, d;
  return __get_cpuid(1, &a, &b, &c, &d) && (c & bit_SSE4_2) != 0;
}
#elif defined(__AARCH64EL__) && (defined(__linux__) || defined(__APPLE__))
#define WITH_CRC ".arch_extension crc\n"
#define ADD_WORD(crc, word) __asm__(WITH_CRC "crc32cx %w0, %w0, %x1" : "+r"(crc) : "r"(word))
#define ADD_BYTE(crc, byte) __asm__(WITH_CRC "crc32cb %w0, %w0, %w1" : "+r"(crc) : "r"(byte))
#ifdef __linux__
#include <sys/auxv.h>
#endif

static int has_instruction(void)
{
#ifdef __linux__
  enum { CRC32_BIT = 1 << 7 };
  return (getauxval(AT_HWCAP) & CRC32_BIT) != 0;
#else
  return 1; /* all of Apple's processors */
#endif
}
#endif

static uint32_t tables[8][256]; /* [n][b]: the remainder of byte b and n zero bytes */
static uint32_t (*fastest)(uint32_t crc, const unsigned char *p, size_t length);

#ifdef ADD_WORD
/* The instruction takes three cycles, but one can start in each. So we sum three lanes at once. */
enum { LANE_BYTES = 168, LANES_BYTES = 3 * LANE_BYTES };

static uint32_t shifts[4][256]; /* [n][b]: the remainder b << 8n after a lane of zero bytes */

static inline uint64_t shifted(uint64_t crc)
{
  return shifts[0][crc & 255] ^ shifts[1][crc >> 8 & 255] ^ shifts[2][crc >> 16 & 255] ^
         shifts[3][crc >> 24 & 255];
}

static void prepare_shifts(void)
{
  for (int n = 0; n < 4; n++)
    for (uint64_t byte = 0; byte < 256; byte++) {
      uint64_t sum = byte << 8 * n;
      for (int i = 0; i < LANE_BYTES; i += 8)
        ADD_WORD(sum, (uint64_t)0);
      shifts[n][byte] = (uint32_t)sum;
    }
}

static uint32_t by_instruction(uint32_t crc, const unsigned char *p, size_t length)
{
  uint64_t sum = crc, word;
  for (; length >= LANES_BYTES; p += LANES_BYTES, length -= LANES_BYTES) {
    uint64_t second = 0, third = 0;
    for (const unsigned char *at = p; at < p + LANE_BYTES; at += 8) {
      memcpy(&word, at, 8);
      ADD_WORD(sum, word);
      memcpy(&word, at + LANE_BYTES, 8);
      ADD_WORD(second, word);
      memcpy(&word, at + LANE_BYTES + LANE_BYTES, 8);
      ADD_WORD(third, word);
    }
    sum = shifted(shifted(sum) ^ second) ^ third;
  }
  for (; length >= 8; p += 8, length -= 8) {
    memcpy(&word, p, 8);
    ADD_WORD(sum, word);
  }
  for (size_t i = 0; i < length; i++)
    ADD_BYTE(sum, (uint32_t)p[i]);
  return (uint32_t)sum;
}
#endif

static uint32_t by_tables(uint32_t crc, const unsigned char *p, size_t length)
{
  for (; length >= 8; p += 8, length -= 8)
    crc = tables[7][p[0] ^ (crc & 255)] ^ tables[6][p[1] ^ (crc >> 8 & 255)] ^
          tables[5][p[2] ^ (crc >> 16 & 255)] ^ tables[4][p[3] ^ crc >> 24] ^ tables[3][p[4]] ^
          tables[2][p[5]] ^ tables[1][p[6]] ^ tables[0][p[7]];
  for (size_t i = 0; i < length; i++)
    crc = tables[0][p[i] ^ (crc & 255)] ^ crc >> 8;
  return crc;
}

static void prepare(void)
{
  for (uint32_t byte = 0; byte < 256; byte++) {
    uint32_t crc = byte;
    for (int n = 0; n < 8; n++) {
      for (int bit = 0; bit < 8; bit++)
        crc = crc >> 1 ^ (crc & 1 ? 0x82f63b78 : 0);
      tables[n][byte] = crc;
    }
  }
  fastest = by_tables;
#ifdef ADD_WORD
  if (has_instruction()) {
    prepare_shifts();
    fastest = by_instruction;
  }
#endif
}

/* Another thread may have to spin for the microseconds that this takes. */
static void prepare_once(void)
{
  static atomic_int has_begun, is_ready;
  while (!atomic_load(&is_ready))
    if (!atomic_exchange(&has_begun, 1)) {
      prepare();
      atomic_store(&is_ready, 1);
    }
}

uint32_t crc32c(uint32_t crc, const void *data, size_t length)
{
  prepare_once();
  return ~fastest(~crc, data, length);
}

uint32_t crc32c_portable(uint32_t crc, const void *data, size_t length)
{
  prepare_once();
  return ~by_tables(~crc, data, length);
}

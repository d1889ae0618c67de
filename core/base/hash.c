/* Every eight bytes go through the full integer mixer. With a single multiply and shift, texts that
 * differ in a few letters collide far too often. */
#include "base/hash.h"

#define GOLDEN 0x9e3779b97f4a7c15u

/* Reads a little-endian word. Compilers turn this into one load. */
static uint64_t word_at(const unsigned char *p)
{
  return (uint64_t)p[0] | (uint64_t)p[1] << 8 | (uint64_t)p[2] << 16 | (uint64_t)p[3] << 24 |
         (uint64_t)p[4] << 32 | (uint64_t)p[5] << 40 | (uint64_t)p[6] << 48 | (uint64_t)p[7] << 56;
}

uint64_t hash_bytes(const void *data, size_t length, uint64_t seed)
{
  const unsigned char *p = data;
  uint64_t state = hash_u64(seed + GOLDEN * (uint64_t)length);
  size_t left = length;
  for (; left >= 8; left -= 8, p += 8)
    state = hash_u64(state ^ word_at(p));
  if (left > 0) {
    uint64_t word = 0;
    while (left-- > 0)
      word = word << 8 | p[left];
    state = hash_u64(state ^ word);
  }
  return state;
}

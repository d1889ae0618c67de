/* hash.h - 64-bit hashes of bytes and integers. They are the same on every machine, so nodes can
 * compare them. They do not resist an attacker, and no file format depends on them. */
#ifndef HEARSAY_BASE_HASH_H
#define HEARSAY_BASE_HASH_H

#include <stddef.h>
#include <stdint.h>

/* Mixes all 64 bits: the finaliser of splitmix64 (Steele, Lea, Flood: "Fast
 * splittable pseudorandom number generators", OOPSLA 2014). A bijection. */
static inline uint64_t hash_u64(uint64_t value)
{
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9u;
  value = (value ^ (value >> 27)) * 0x94d049bb133111ebu;
  return value ^ (value >> 31);
}

/* Hash of `length` bytes, O(length). Different seeds give unrelated hashes. */
uint64_t hash_bytes(const void *data, size_t length, uint64_t seed);

#endif

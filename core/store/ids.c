/* Relaxed atomics are enough: each generator is one word, and all threads agree on the order of
 * that word's changes. */
#include "store/ids.h"

#include "base/hash.h"

#define FLAKE_EPOCH_MS 1704067200000 /* 2024-01-01 00:00 UTC */

enum {
  INCARNATION_BITS = 46,
  FLAKE_MS_BITS = 41,
  FLAKE_UNSET_MS_BITS = 34,
  FLAKE_ORIGIN_BITS = 12,
  FLAKE_SEQUENCE_BITS = 10,
  UUID7_MS_BITS = 48,
  UUID7_COUNTER_BITS = 12
};

/* Appends a dash and a number. */
ALWAYS_INLINE int append_number(struct bytes *out, uint64_t value, unsigned base)
{
  char digits[21]; /* enough in base 10 or more */
  char *p = digits + sizeof digits;
  do
    *--p = "0123456789abcdefghijklmnopqrstuvwxyz"[value % base];
  while ((value /= base) != 0);
  *--p = '-';
  return bytes_append(out, p, (size_t)(digits + sizeof digits - p));
}

void ids_init(struct ids *ids, size_t index, size_t count, uint64_t (*random)(void *ctx), void *ctx)
{
  unsigned bits = FLAKE_ORIGIN_BITS - 1; /* of the flake's incarnation */
  while (count > (size_t)1 << (FLAKE_ORIGIN_BITS - bits))
    bits--;
  *ids = (struct ids){.origin = index << bits | (random(ctx) & (((uint64_t)1 << bits) - 1))};
  ids->secret[0] = random(ctx);
  ids->secret[1] = random(ctx);
  ids->incarnation = random(ctx) >> (64 - INCARNATION_BITS);
}

int ids_counter(struct ids *ids, struct slice node_id, struct bytes *out)
{
  if (bytes_append_slice(out, node_id) != 0 || append_number(out, ids->incarnation, 36) != 0)
    return -1;
  return append_number(out, atomic_fetch_add_explicit(&ids->count, 1, memory_order_relaxed) + 1,
                       10);
}

/* Sets the tick to its successor or to the time, whichever is larger. The time is stored above
 * `low_bits`. Returns 0; or -1 on overflow, and then the tick is unchanged, so a wrong clock does
 * no lasting harm. */
static int advance(_Atomic uint64_t *tick, int64_t ms, unsigned ms_bits, unsigned low_bits,
                   uint64_t *next)
{
  const uint64_t time = ms < 0 ? 0 : (uint64_t)ms;
  uint64_t last = atomic_load_explicit(tick, memory_order_relaxed);
  if (time >> ms_bits != 0)
    return -1;
  do {
    *next = last + 1 > time << low_bits ? last + 1 : time << low_bits;
    if (*next >> (ms_bits + low_bits) != 0)
      return -1;
  } while (!atomic_compare_exchange_weak_explicit(tick, &last, *next, memory_order_relaxed,
                                                  memory_order_relaxed));
  return 0;
}

int64_t ids_flake(struct ids *ids, int64_t wall_us)
{
  uint64_t tick;
  int64_t ms = wall_us / 1000 - FLAKE_EPOCH_MS;
  if (ms < 0)
    ms = (int64_t)(ids->incarnation >> (INCARNATION_BITS - FLAKE_UNSET_MS_BITS));
  if (advance(&ids->flake, ms, FLAKE_MS_BITS, FLAKE_SEQUENCE_BITS, &tick) != 0)
    return -1;
  const uint64_t sequence = tick & ((1 << FLAKE_SEQUENCE_BITS) - 1);
  return (int64_t)((tick - sequence) << FLAKE_ORIGIN_BITS | ids->origin << FLAKE_SEQUENCE_BITS |
                   sequence);
}

int ids_uuid7(struct ids *ids, int64_t wall_us, char *out)
{
  uint64_t tick;
  if (advance(&ids->uuid7, wall_us / 1000, UUID7_MS_BITS, UUID7_COUNTER_BITS, &tick) != 0)
    return -1;
  const uint64_t counter = tick & ((1 << UUID7_COUNTER_BITS) - 1);
  /* The second secret keeps two nodes apart even if their first secrets are close. */
  const uint64_t random = hash_u64(hash_u64(tick + ids->secret[0]) ^ ids->secret[1]);
  const uint64_t halves[2] = {(tick - counter) << 4 | (uint64_t)7 << 12 | counter,
                              (uint64_t)2 << 62 | random >> 2};
  for (size_t digit = 0; digit < 32; digit++) {
    if (digit == 8 || digit == 12 || digit == 16 || digit == 20)
      *out++ = '-';
    *out++ = "0123456789abcdef"[halves[digit / 16] >> (60 - digit % 16 * 4) & 15];
  }
  return 0;
}

/* growth.h - notices messages that grow without bound, as when each contains the earlier ones.
 *
 * A right node may send all that clients gave it, and its own state may grow with time. So a message
 * counts only if it is far longer than all that clients have sent, and if the longest message has
 * grown 16 times about as quickly as it did the time before. Linear growth takes 16 times as long. */
#ifndef HEARSAY_SIM_OBSERVERS_GROWTH_H
#define HEARSAY_SIM_OBSERVERS_GROWTH_H

#include <stddef.h>
#include <stdint.h>

enum { GROWTH_LEVELS = 32 };

/* It starts as zeroes. */
struct growth {
  int level;                       /* the longest message has at least 2^level bytes */
  int64_t times_us[GROWTH_LEVELS]; /* when each level was reached */
};

/* Takes the length of a message between servers. Returns whether messages grow without bound. */
int growth_see(struct growth *g, size_t length, int64_t now_us, uint64_t clients_bytes);

#endif

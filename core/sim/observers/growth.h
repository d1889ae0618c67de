/* growth.h - notices messages that grow without bound, as when each contains the earlier ones.
 *
 * A correct node may send everything that clients gave it, and its own state may grow with time. So
 * we report growth only if a message is far longer than all client requests together, and the
 * growth looks exponential: the latest 16-fold growth of the longest message took at most 4 times
 * as long as the 16-fold growth before it. With linear growth it would take 16 times as long. */
#ifndef HEARSAY_SIM_OBSERVERS_GROWTH_H
#define HEARSAY_SIM_OBSERVERS_GROWTH_H

#include <stddef.h>
#include <stdint.h>

enum { GROWTH_LEVELS = 32 };

/* Initialize it with zeroes. */
struct growth {
  int level;                       /* the longest message has at least 2^level bytes */
  int64_t times_us[GROWTH_LEVELS]; /* when each level was reached */
};

/* Records the length of a message between servers. `clients_bytes` is the total that clients have
 * sent so far. Returns whether messages grow without bound. */
int growth_see(struct growth *g, size_t length, int64_t now_us, uint64_t clients_bytes);

#endif

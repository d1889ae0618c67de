#include "sim/observers/growth.h"

enum { LONG_LEVEL = 20, SPAN = 4, SLOWER = 4, CLIENTS_FACTOR = 16 };

int growth_see(struct growth *g, size_t length, int64_t now_us, uint64_t clients_bytes)
{
  const int before = g->level;
  while (g->level + 1 < GROWTH_LEVELS && length >> (g->level + 1) != 0)
    g->times_us[++g->level] = now_us;
  if (g->level == before || g->level < LONG_LEVEL || length / CLIENTS_FACTOR < clients_bytes)
    return 0;
  /* A level is a doubling of the length. If this message has jumped over several levels, judge the
   * growth only up to the first of them. */
  const int last = before + 1;
  if (last < LONG_LEVEL - SPAN)
    return 0;
  const int64_t *t = g->times_us;
  const int64_t latest_us = t[last] - t[last - SPAN];
  const int64_t earlier_us = t[last - SPAN] - t[last - 2 * SPAN];
  return earlier_us > 0 && latest_us <= SLOWER * earlier_us;
}

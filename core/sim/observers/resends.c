#include "sim/observers/resends.h"

#include "sim/observers/content.h"

constexpr int64_t PAUSE_US = 900; /* just under a millisecond, since timers and clocks may drift */
constexpr int64_t BURST_US = 50000; /* we do not read the messages of a shorter burst */
constexpr uint64_t STORM_WEIGHT = 50000;
constexpr int64_t STORM_US = 5000000; /* a loop that needs longer for that weight is cheap enough */

bool resends_see(struct resends *r, uint64_t link, struct slice line, int64_t now_us)
{
  if (now_us - r->sent_us >= PAUSE_US)
    r->busy_since_us = now_us;
  r->sent_us = now_us;
  if (now_us - r->busy_since_us < BURST_US)
    return false;
  const uint64_t hash = content_on_link(content_hash(line), link);
  if (now_us - r->last_us >= PAUSE_US || now_us - r->first_us > STORM_US) {
    r->hash = hash;
    r->first_us = now_us;
    r->weight = 0;
  }
  r->weight += content_weight(line);
  if (hash != r->hash)
    return false;
  r->last_us = now_us;
  return r->weight >= STORM_WEIGHT && now_us - r->first_us >= BURST_US;
}

/* circling.h - notices messages that circle for ever, as when gossip is answered by gossip.
 *
 * A message "circles" if it belongs to a long chain, in which each message is sent in answer to the
 * one before (NETWORK_LONG_CHAIN). That alone is no mistake: a token circles, and so do heartbeats
 * that answer heartbeats. But a correct program keeps their number constant, and a chain that does
 * real work, such as the chunks of a transfer, does not repeat itself.
 *
 * So we cut the circling traffic into periods of equal weight (content.h), and call a period
 * suspicious in two cases:
 *
 * - More messages circle than before, by a fifth. Something keeps starting chains that never end.
 * - The period is heavy: several messages circle, and each carries megabytes a second, even if all
 *   were as short as the shortest. A single token, or a transfer with its short acknowledgements, is
 *   never heavy.
 *
 * Suspicion ends when the number of circling messages falls. After four suspicious periods, we read
 * the messages of the next one. They are a storm if most repeat what their link has carried in
 * that period, and if they are heavy, or one link holds more than the one that each of its ends may
 * have started. Other periods only count, so a correct program pays next to nothing. */
#ifndef HEARSAY_SIM_OBSERVERS_CIRCLING_H
#define HEARSAY_SIM_OBSERVERS_CIRCLING_H

#include "base/bytes.h"
#include "base/map.h"

#include <stdint.h>

struct circling_period {
  int64_t start_us;
  uint64_t messages, weight;
  uint64_t
    repeated_weight;  /* of the messages that their link had carried before, if we read them */
  uint64_t peak;      /* the most messages that have circled at once */
  uint64_t link_peak; /* the most that one link has held at once */
  size_t shortest;    /* the length of the shortest message */
};

/* A zeroed struct is valid and empty. All fields are private. */
struct circling {
  uint64_t count;     /* the circling messages that are in flight */
  struct map by_link; /* how many each link holds */
  struct circling_period period;
  uint64_t level;       /* the peak of the latest period in which it rose or fell by a fifth */
  int64_t next_rise_us; /* no further rise counts before this time */
  int suspicious;       /* how many periods were suspicious since the latest fall */
  struct map seen;      /* the hashes of this period's messages, if we read them */
};

void circling_free(struct circling *c);

/* Counts a message that begins or ends its flight on a link. Out of memory only leaves a message
 * uncounted. */
void circling_add(struct circling *c, uint64_t link);
void circling_remove(struct circling *c, uint64_t link);

/* Takes a circling message that is about to be sent. Returns whether the messages are a storm. */
bool circling_see(struct circling *c, uint64_t link, struct slice line, int64_t now_us);

#endif

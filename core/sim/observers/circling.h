/* circling.h - notices messages that circle for ever, as when gossip is answered by gossip.
 *
 * A message "circles" if it belongs to a long chain, in which each message is sent in answer to the
 * one before (NETWORK_LONG_CHAIN). That alone is no mistake: a token circles, and so do heartbeats
 * that answer heartbeats. But a correct program keeps their number constant, and a chain that does
 * real work, such as the chunks of a transfer, does not repeat itself.
 *
 * So we cut the circling traffic into periods of equal weight (content.h). After four suspicious
 * periods of one kind, we read the messages of the next one, to see whether most repeat what their
 * link has carried in that period. Other periods only count, so a correct program pays next to
 * nothing. Suspicion ends when the number of circling messages falls. There are two kinds:
 *
 * - More messages circle than before, by a fifth. They are a storm if two nodes now pass over twice
 *   as many between them as any two did at first. Nodes that merely start their loops one after the
 *   other cannot cause that, so something keeps starting chains that never end.
 * - The period is heavy: several messages circle, and each carries megabytes a second, even if all
 *   were as short as the shortest. It would take minutes to see whether their number grows. A
 *   correct program may look the same, so that is no storm, but only too heavy to simulate. A loop
 *   of requests and replies is not even that: it is a common way to swap data, and runs to its end. */
#ifndef HEARSAY_SIM_OBSERVERS_CIRCLING_H
#define HEARSAY_SIM_OBSERVERS_CIRCLING_H

#include "base/bytes.h"
#include "base/map.h"

#include <stdint.h>

enum circling_sign { CIRCLING_HARMLESS, CIRCLING_STORM, CIRCLING_TOO_HEAVY };

struct circling_period {
  int64_t start_us;
  uint64_t messages, weight;
  uint64_t peak;            /* the most messages that have circled at once */
  uint64_t pair_peak;       /* the most that have circled between two nodes at once */
  uint64_t early_pair_peak; /* the same in the first quarter of a second */
  size_t shortest;          /* the length of the shortest message */
  /* These are known only if we read the period's messages. */
  uint64_t repeated_weight; /* of the messages that their link had carried before */
  bool has_reply;
};

/* A zeroed struct is valid and empty. All fields are private. */
struct circling {
  uint64_t count;     /* the circling messages that are in flight */
  struct map by_pair; /* how many of them are between each two nodes */
  struct circling_period period;
  uint64_t level;           /* the peak of the latest period in which it rose or fell by a fifth */
  int64_t next_rise_us;     /* no further rise counts before this time */
  int rises, heavy_periods; /* the suspicious periods since the latest fall */
  uint64_t first_pair_peak; /* the `early_pair_peak` of the first of those rises */
  struct map seen;          /* the hashes of this period's messages, if we read them */
};

void circling_free(struct circling *c);

/* Counts a message that begins or ends its flight on a link (links_key). Out of memory only leaves a message
 * uncounted. */
void circling_add(struct circling *c, uint64_t link);
void circling_remove(struct circling *c, uint64_t link);

/* Takes a circling message that is about to be sent. Returns what the messages are. */
enum circling_sign circling_see(struct circling *c, uint64_t link, struct slice line,
                                int64_t now_us);

#endif

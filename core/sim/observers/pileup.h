/* pileup.h - counts the messages that were sent and not yet read, and notices when they multiply.
 *
 * A message is in the pile while it is in flight. A native program takes time to handle a
 * message, so its messages also stay in the pile while they wait in its input.
 *
 * Growth is measured in rounds. A round ends when all messages have been read that waited at its
 * start, however long that takes. So a paused node or a long latency only makes one round longer.
 * A loop that waits for each answer keeps the pile constant. A timer that resends a message gets
 * its answer within two rounds. If each message causes several others, the pile grows by a
 * factor in every round.
 *
 * A correct flood also grows like that, until it has reached all nodes. But it sends at most one
 * message and one answer over each link for each request of a client. A flood that forwards
 * duplicates up to a hop limit sends far more. But its messages count their hops, and the lowest
 * count in the pile rises with each round. So some of its early messages are never sent again,
 * whereas all messages of a storm come back. */
#ifndef HEARSAY_SIM_OBSERVERS_PILEUP_H
#define HEARSAY_SIM_OBSERVERS_PILEUP_H

#include "base/bytes.h"
#include "base/map.h"

#include <stddef.h>
#include <stdint.h>

/* Initialize it with zeroes. */
struct pileup {
  uint64_t count; /* the number of messages in the pile */

  /* private */
  uint64_t next_id;     /* higher than all ids so far */
  uint64_t round_id;    /* the current round waits for the messages with lower ids */
  uint64_t start_count; /* how many such messages were waiting when the round began */
  uint64_t round_count; /* how many such messages are still waiting */
  int doublings;      /* how many rounds have doubled `count` since the last round without growth */
  uint64_t level;     /* `count` after the latest round that doubled it or did not raise it */
  struct map links;   /* the links that were used since the first doubling */
  struct map awaited; /* hashes of the early bodies that have not come back yet */
  struct map bodies;  /* hashes of each link's bodies since the fourth doubling */
  uint64_t late_count; /* the number of messages since then */
};

void pileup_free(struct pileup *p);

/* Adds a message. Ids rise with time, and copies of a message have the same id. */
void pileup_add(struct pileup *p, uint64_t id);

/* Removes a message that was read or dropped. `clients` is the number of messages from and to
 * clients so far. The pile counts as doubled only if it holds at least twice that many messages. */
void pileup_remove(struct pileup *p, uint64_t id, uint64_t clients);

/* Records a message between servers, with the key of its link. Returns whether messages
 * multiply: the pile keeps growing, has doubled in four rounds, and is far larger than a flood
 * without duplicates can make it. Also, each body that was sent between the first two doublings has
 * come back since the fourth. Many megabytes of copies need only the doublings. `clients` is as above. */
int pileup_see(struct pileup *p, uint64_t link, struct slice line, uint64_t clients);

/* The messages in the input of one program. Initialize it with zeroes. */
struct unread {
  struct bytes messages; /* private, like the other fields */
  size_t first;
  uint64_t bytes;
};

/* Frees the list, but does not remove its messages from the pile. */
void unread_free(struct unread *u);

/* Adds a message to the input and to the pile. Returns 0, or -1 on out of memory. */
[[nodiscard]] int unread_add(struct unread *u, struct pileup *p, uint64_t id, size_t bytes);

/* Removes the messages that the program has read, given that `left_bytes` of its input remain. */
void unread_keep(struct unread *u, struct pileup *p, uint64_t left_bytes, uint64_t clients);

#endif

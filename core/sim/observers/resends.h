/* resends.h - notices a node that sends one message again and again, without a pause. Such a loop
 * hardly advances virtual time, so its run would take minutes or hours.
 *
 * A loop that sleeps for a millisecond has a pause, and so has a burst that ends. A loop that waits
 * for each answer is a chain, and belongs to circling.h. */
#ifndef HEARSAY_SIM_OBSERVERS_RESENDS_H
#define HEARSAY_SIM_OBSERVERS_RESENDS_H

#include "base/bytes.h"

#include <stdint.h>

/* Watches one sender. A zeroed struct is valid. All fields are private. */
struct resends {
  int64_t busy_since_us, sent_us; /* its first message since its latest pause, and its last one */
  /* We follow one message for as long as it recurs without a pause. */
  uint64_t hash;
  int64_t first_us, last_us; /* when that message was sent */
  uint64_t weight;           /* of all messages since `first_us`, see content.h */
};

/* Takes a message to a node that answers no other message. Returns whether it is part of a storm. */
bool resends_see(struct resends *r, uint64_t link, struct slice line, int64_t now_us);

#endif

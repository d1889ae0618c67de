/* crash.h - draws what a power failure leaves of the changes that are not durable.
 *
 * Names survive in their order, up to some point. Each file draws its own fate. Most often it keeps
 * its changes up to some point, and perhaps loses some earlier writes in place. Now and then its size
 * and each of its pages stop at a point of their own, which gives every state that ext4 can have.
 * Appended bytes read as zeros only after a failed sync, or with `leaves_zeros`. */
#ifndef HEARSAY_DISK_CRASH_H
#define HEARSAY_DISK_CRASH_H

#include "base/rng.h"
#include "disk/volume.h"

struct crash_losses {
  size_t changes;    /* calls that were undone, of bytes and of names */
  size_t zero_tails; /* files that have zeros in place of appended bytes */
};

/* Afterwards all that is left is durable, and no error is pending. No file may be open. */
struct crash_losses crash_volume(struct volume *v, uint64_t seed, int leaves_zeros);

/* The same for files that only grow, and harsher than ext4: an append may be torn at any byte, and
 * any range of the unsynced bytes may read as zeros. Names survive together or not at all. */
struct crash_losses crash_logs(struct volume *v, struct rng *random, int leaves_zeros);

#endif

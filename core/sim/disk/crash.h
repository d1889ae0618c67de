/*
 * crash.h - decides at random which of the changes that are not durable survive a power failure.
 *
 * Changes of names survive in their order, up to a random point. The outcome for each file is drawn
 * separately. Most often the file keeps its changes up to a random point, and may lose some
 * overwrites before that point. Sometimes the point is drawn separately for the size and for each
 * page, which can produce every state that ext4 allows. Appended bytes read as zeros only after a
 * failed sync, or if `leaves_zeros` is set.
 */
#ifndef HEARSAY_SIM_DISK_CRASH_H
#define HEARSAY_SIM_DISK_CRASH_H

#include "base/rng.h"
#include "sim/disk/volume.h"

struct crash_losses {
  size_t changes;    /* the number of calls that were undone, whether they changed bytes or names */
  size_t zero_tails; /* the number of files that have zeros in place of appended bytes */
};

/* Simulates a power failure, and returns the losses. Afterwards everything that survived is
 * durable, and no sync error is pending. No file may be open during the call. */
struct crash_losses crash_volume(struct volume *v, uint64_t seed, bool leaves_zeros);

/* Simulates a power failure for append-only files. The model is harsher than ext4: an append may be
 * torn at any byte, and any range of the unsynced bytes may read as zeros. Either all changes of
 * names survive, or none does. */
struct crash_losses crash_logs(struct volume *v, struct rng *random, bool leaves_zeros);

#endif

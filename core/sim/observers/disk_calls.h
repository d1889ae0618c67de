/* disk_calls.h - counts the calls that a node's disk reports (sim/disk/disk_rules.h), for each
 * file. */
#ifndef HEARSAY_SIM_OBSERVERS_DISK_CALLS_H
#define HEARSAY_SIM_OBSERVERS_DISK_CALLS_H

#include "base/map.h"
#include "sim/disk/disk_rules.h"

struct disk_tally {
  struct disk_tally *next; /* tallies are listed in the order of their first call */
  enum disk_call call;
  enum disk_outcome outcome;
  uint64_t count;
  int64_t last_us;
  char path[];
};

/* A zeroed struct is valid and empty. Callers may walk the list from `first`. */
struct disk_calls {
  struct disk_tally *first, *last;
  struct map by_hash;
};

void disk_calls_free(struct disk_calls *d);

/* Counts one call in the tally of its kind, outcome and path. Returns 0, or -1 on out of memory. */
[[nodiscard]] int disk_calls_add(struct disk_calls *d, enum disk_call call,
                                 enum disk_outcome outcome, const char *path, int64_t now_us);

#endif

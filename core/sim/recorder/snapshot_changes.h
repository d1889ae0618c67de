/* snapshot_changes.h - compares two snapshots of one variable. */
#ifndef HEARSAY_SIM_RECORDER_SNAPSHOT_CHANGES_H
#define HEARSAY_SIM_RECORDER_SNAPSHOT_CHANGES_H

#include "node/inspect/snapshot.h"

struct snapshot_change {
  struct slice path;  /* indexes from the root; empty for the root */
  struct slice value; /* "nil" if it is gone */
  int is_added;       /* the path has a set, and `value` lists its new values */
  uint64_t field;     /* the same under each name of the table or set; 0 if the root is replaced */
};

/* Calls fn for each difference. A table with many is one change. Returns 0, or -1. */
int snapshot_changes(const struct snapshot *before, const struct snapshot *after,
                     void (*fn)(void *ctx, struct snapshot_change change), void *ctx);

#endif

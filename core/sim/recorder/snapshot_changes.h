/* snapshot_changes.h - compares two snapshots of one variable. */
#ifndef HEARSAY_SIM_RECORDER_SNAPSHOT_CHANGES_H
#define HEARSAY_SIM_RECORDER_SNAPSHOT_CHANGES_H

#include "node/inspect/snapshot.h"

struct snapshot_change {
  struct slice path;  /* the indexes that lead to the change; empty for the variable itself */
  struct slice value; /* the new value as text; "nil" if it was removed */
  bool is_added;      /* the path leads to a set, and `value` lists its new members */
  /* An id of the changed field, table or set. It is the same through every variable that refers to
   * that object, so callers can detect duplicates. It is 0 if the variable itself got a new
   * value. */
  uint64_t field;
};

/* Calls `fn` for each difference. A table with many changed fields is reported as one change.
 * Returns 0, or -1 on out of memory. */
[[nodiscard]] int snapshot_changes(const struct snapshot *before, const struct snapshot *after,
                                   void (*fn)(void *ctx, struct snapshot_change change), void *ctx);

#endif

/* disk_trace.h - one call to a node's disk, as every engine reports it in a run that is inspected:
 *
 *   CALL OUTCOME AT BYTES PATH \x1f NEW-PATH
 *
 * lua/sim/dump/disk_calls.lua reads this. */
#ifndef HEARSAY_SIM_DISK_DISK_TRACE_H
#define HEARSAY_SIM_DISK_DISK_TRACE_H

#include "sim/disk/disk_rules.h"

#include <stdint.h>

struct disk_step {
  /* One of "write", "resize", "sync", "synced", "rename" and "remove". A sync is reported twice: as
   * "sync" when it begins, and as "synced" when it returns. */
  const char *call;
  enum disk_outcome outcome; /* DISK_WORKS, DISK_FULL or DISK_FAILS */
  /* the offset and length of a write; for a resize, `bytes` is the new size */
  int64_t at, bytes;
  const char *path;     /* empty for the whole disk, and for a file without a name */
  const char *new_path; /* the target of a rename, or NULL for other calls */
};

/* Appends the step in the format above, followed by a zero byte. Returns 0, or -1 on out of
 * memory. */
[[nodiscard]] int disk_trace_format(struct bytes *to, const struct disk_step *step);

#endif

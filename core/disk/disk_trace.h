/* disk_trace.h - one call to a node's disk, as every engine reports it in a run that is inspected:
 *
 *   CALL OUTCOME AT BYTES PATH \x1f NEW-PATH
 *
 * lua/sim/dump/disk_calls.lua reads this. */
#ifndef HEARSAY_DISK_DISK_TRACE_H
#define HEARSAY_DISK_DISK_TRACE_H

#include "disk/disk_rules.h"

#include <stdint.h>

struct disk_step {
  const char *call; /* write, resize, sync, synced, rename or remove. A sync is a "sync" when
                              * it begins, and "synced" when it returns */
  enum disk_outcome outcome; /* DISK_WORKS, DISK_FULL or DISK_FAILS */
  int64_t at, bytes;         /* of a write; `bytes` is also the size after a resize */
  const char *path;          /* empty for the whole disk, and for a file without a name */
  const char *new_path;      /* of a rename; else NULL */
};

/* Appends the text and a zero byte. Returns 0, or -1 on out of memory. */
int disk_trace_format(struct bytes *to, const struct disk_step *step);

#endif

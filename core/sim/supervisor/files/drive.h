/* drive.h - connects the node's files to a volume (sim/disk/volume.h), and applies the faults that
 * affect the whole disk. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_DRIVE_H
#define HEARSAY_SIM_SUPERVISOR_FILES_DRIVE_H

#include "sim/disk/disk_rules.h"
#include "sim/supervisor/files/tree.h"

/* Call this once, before any file is made. */
void drive_install(void);

/* Evicts the cached pages that failed syncs have left in a range of a file. */
void drive_evict(struct content *c, off_t at, off_t end);
/* Evicts the cached pages that failed syncs have left in any file. */
void drive_evict_all(void);

/* Simulates a power failure, and adds a note for each loss. All processes must have ended. Returns
 * the number of changes, to data and to names, that were undone. */
size_t drive_lose_power(uint64_t seed, bool leaves_zeros);

/* Damages a file that matches `pattern`, if there is any, and adds a note with its path. The
 * program must not continue to run afterwards. */
void drive_damage(struct disk_damage damage, const char *pattern);

#endif

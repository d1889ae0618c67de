/* drive.h - the node's files as the host of a volume (disk/volume.h), and what befalls all of them. */
#ifndef HEARSAY_SUPERVISOR_FILES_DRIVE_H
#define HEARSAY_SUPERVISOR_FILES_DRIVE_H

#include "disk/disk_rules.h"
#include "supervisor/files/tree.h"

/* Call this once, before any file is made. */
void drive_install(void);

/* Evicts the pages that failed syncs have left, in a range of a file or in all files. */
void drive_evict(struct content *c, off_t at, off_t end);
void drive_evict_all(void);

/* Decides what survives a power failure, and notes what does not. All processes must have ended.
 * Returns the number of changes that it has undone, of bytes and of names. */
size_t drive_lose_power(uint64_t seed, int leaves_zeros);

/* Notes the file that it has changed, if any. Then the program must not run on. */
void drive_damage(struct disk_damage damage, const char *pattern);

#endif

/* damage.h - flips a bit of a file or cuts one short, and repairs that.
 *
 * Damage strikes a file that has reached the disk and has more than zeros. First all changes become
 * durable, and the previous damage is repaired. A repair succeeds if the flipped byte, or the length
 * of the cut file, is still as the damage left it. */
#ifndef HEARSAY_DISK_DAMAGE_H
#define HEARSAY_DISK_DAMAGE_H

#include "disk/disk_rules.h"
#include "disk/volume.h"

/* Strikes a file that matches a pattern. Returns the path of the file that it has changed, or NULL.
 * After a change the program must not run on. */
const char *damage_apply(struct volume *v, struct disk_damage damage, const char *pattern);

#endif

/*
 * damage.h - flips a bit in a file or truncates the file, and repairs that damage later.
 *
 * A file can be damaged only if it has reached the disk and holds more than zeros. Before the
 * damage, all changes become durable and the previous damage is repaired. A repair succeeds only if
 * the flipped byte, or the length of the truncated file, is still as the damage left it.
 */
#ifndef HEARSAY_SIM_DISK_DAMAGE_H
#define HEARSAY_SIM_DISK_DAMAGE_H

#include "sim/disk/disk_rules.h"
#include "sim/disk/volume.h"

/* Damages a file that matches `pattern`, or undoes the last damage if the kind is DISK_REPAIR.
 * Returns the path of the changed file, or NULL if no file changed. After a change, the program
 * must not continue to run. */
const char *damage_apply(struct volume *v, struct disk_damage damage, const char *pattern);

#endif

/* damage.h - flips a bit of one of the node's files or cuts one short, and repairs that. */
#ifndef HEARSAY_SUPERVISOR_FILES_DAMAGE_H
#define HEARSAY_SUPERVISOR_FILES_DAMAGE_H

#include "wire/disk_rules.h"

/* Notes the file that it has changed, if any. Then the program must not run on. */
void damage_apply(struct disk_damage damage);

/* Forgets the latest damage. */
void damage_reset(void);

#endif

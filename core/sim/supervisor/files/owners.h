/* owners.h - the process or thread that gets SIGIO from a descriptor. The kernel sends the signal, and
 * we translate the ids. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_OWNERS_H
#define HEARSAY_SIM_SUPERVISOR_FILES_OWNERS_H

#include "sim/supervisor/scheduler/descriptors.h"

#include <fcntl.h>

/* Sets the owner of a descriptor, given by its virtual id. Returns 0, or -errno. */
int owners_set(const struct descriptor *d, struct f_owner_ex owner);
/* Gets the owner of a descriptor, with its virtual id. Returns 0, or -errno. */
int owners_get(const struct descriptor *d, struct f_owner_ex *owner);

#endif

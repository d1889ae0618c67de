/* owners.h - the process or thread that gets SIGIO from a descriptor. The kernel sends the signal, and
 * we translate the ids. */
#ifndef HEARSAY_SUPERVISOR_FILES_OWNERS_H
#define HEARSAY_SUPERVISOR_FILES_OWNERS_H

#include "supervisor/scheduler/descriptors.h"

#include <fcntl.h>

/* These take and give the ids that the program sees. They return 0, or -errno. */
int owners_set(const struct descriptor *d, struct f_owner_ex owner);
int owners_get(const struct descriptor *d, struct f_owner_ex *owner);

#endif

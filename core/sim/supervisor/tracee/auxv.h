/* auxv.h - the auxiliary vector, in which the kernel lists the features of the processor. We hide
 * those that give random bits. An entry is a type and a value. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_AUXV_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_AUXV_H

#include "sim/supervisor/tracee/node.h"

enum { AUXV_ENTRIES = 128 };

/* Returns whether a program sees all features that the kernel lists. */
bool auxv_is_real(void);

/* Clears the hidden features in an entry. Returns whether the entry has changed. */
int auxv_hide_features(long entry[2]);

/* Reads the vector as the program sees it. Returns its size in bytes. */
size_t auxv_read(const struct thread *t, long vector[AUXV_ENTRIES][2]);

#endif

/* open_files.h - finds out which of the node's files the program has open.
 *
 * We keep no table of descriptors, and do not see most calls of close. So we ask /proc when we have
 * to, which is only after a failed sync and on a full disk. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_OPEN_FILES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_OPEN_FILES_H

#include "sim/supervisor/files/tree.h"

/* Returns the error bits (see sim/disk/volume.h) of the open file behind our copy of a
 * descriptor. */
unsigned open_files_errors(int copy);
/* Replaces the error bits of the open file behind our copy of a descriptor. */
void open_files_set_errors(int copy, unsigned errors);

/* Sets an error bit in every open file that refers to `f`, or in all open files if `f` is NULL. */
void open_files_flag(struct volume_file *f, unsigned error);

/* Frees the blocks of the files that have no name and are not open. */
void open_files_free_removed(void);

#endif

/* open_files.h - what the program has open of the node's files.
 *
 * We keep no table of descriptors, and do not see most calls of close. So we ask /proc when we have
 * to, which is only after a failed sync and on a full disk. */
#ifndef HEARSAY_SUPERVISOR_FILES_OPEN_FILES_H
#define HEARSAY_SUPERVISOR_FILES_OPEN_FILES_H

#include "supervisor/files/tree.h"

/* The error bits of disk/volume.h, for the open file behind our copy of a descriptor. */
unsigned open_files_errors(int copy);
void open_files_set_errors(int copy, unsigned errors);

/* Sets an error bit of all that have a file open; with NULL, any file. */
void open_files_flag(struct volume_file *f, unsigned error);

/* Frees the blocks of the files that have no name and are not open. */
void open_files_free_removed(void);

#endif

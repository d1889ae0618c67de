/* mapped.h - finds the writes to shared mappings of the node's files, which happen without a system
 * call. It compares each mapped file with an earlier copy, its image, and tells the volume what
 * differs. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_MAPPED_H
#define HEARSAY_SIM_SUPERVISOR_FILES_MAPPED_H

#include "sim/supervisor/files/tree.h"

/* Begins to track a file that the program has mapped as shared, and may write to, perhaps after
 * mprotect. */
void mapped_begin(struct content *c);

/* Compares a range of the file with its image, and reports the changed pages to the volume. */
void mapped_compare(struct content *c, off_t at, off_t end);

/* Like mapped_compare for the whole file, but uses the page tables to skip untouched pages. This
 * may inject calls into the thread. */
void mapped_compare_touched(struct thread *t, struct content *c);

/* Call this before a system call writes to a range of the file. */
void mapped_prepare_write(struct content *c, off_t at, off_t end);
/* Call this before a system call changes the size of the file. */
void mapped_prepare_resize(struct content *c, off_t size, off_t new_size);

#endif

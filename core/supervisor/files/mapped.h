/* mapped.h - finds the writes to shared mappings of the node's files, which no call announces. It
 * compares each such file with an earlier copy, its image, and tells the volume what differs. */
#ifndef HEARSAY_SUPERVISOR_FILES_MAPPED_H
#define HEARSAY_SUPERVISOR_FILES_MAPPED_H

#include "supervisor/files/tree.h"

/* The program has a shared mapping that it may write, perhaps after mprotect. */
void mapped_begin(struct content *c);

/* Finds the writes to a range. */
void mapped_compare(struct content *c, off_t at, off_t end);

/* Finds all writes, with the help of the page tables. This may inject calls. */
void mapped_compare_touched(struct thread *t, struct content *c);

/* Call these before a call changes the file. */
void mapped_prepare_write(struct content *c, off_t at, off_t end);
void mapped_prepare_resize(struct content *c, off_t size, off_t new_size);

#endif

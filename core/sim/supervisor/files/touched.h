/* touched.h - finds the pages of a mapped file that the program may have changed, without reading
 * the whole file.
 *
 * We empty the page tables of the mapping. The bytes stay in the file, and the kernel enters a page
 * again when the program touches it. /proc/PID/pagemap then lists these pages. That list is complete
 * only if nothing else removed an entry meanwhile: an unmapping, the end of a process, madvise, or
 * swapping. After any of those the caller must read the whole file once. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_TOUCHED_H
#define HEARSAY_SIM_SUPERVISOR_FILES_TOUCHED_H

#include "sim/supervisor/files/tree.h"

/* Calls `visit` with each range of the file that a mapping has touched since the last call. It may
 * also visit other ranges. It injects calls into the thread. */
void touched_visit(struct thread *t, struct content *c,
                   void (*visit)(struct content *c, off_t at, off_t end));

/* Makes the next call of touched_visit visit the whole file. */
void touched_forget(struct content *c);

#endif

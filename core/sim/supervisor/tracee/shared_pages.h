/* shared_pages.h - the memory that all processes of the node share with us. processor.h has its
 * layout. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_SHARED_PAGES_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_SHARED_PAGES_H

#include "sim/supervisor/tracee/node.h"

/* Makes the pages. Returns the clock in them. */
volatile struct clock *shared_pages_make(void);

/* Our address of the pages. */
char *shared_pages_address(void);

/* Puts our code into them, without the patches of an earlier start. */
void shared_pages_reset(void);

/* Copies a path into the shared pages, so that an injected call can use it. Returns its address in
 * the program. The next use overwrites the copy. */
long shared_pages_lend(const char *path);

/* Like shared_pages_lend, but copies any bytes to an offset in that buffer. `offset + count` must
 * be at most PATH_MAX. */
long shared_pages_lend_at(size_t offset, const void *from, size_t count);

/* Gives a new program the shared pages, the virtual clock and seeded random bytes. */
void shared_pages_after_exec(struct thread *t);

#endif

/* reopen.h - descriptors of a real file that has become the node's own. They must lead to the copy,
 * or a reader would miss what the node writes. We replace them at the next stop of their process. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_REOPEN_H
#define HEARSAY_SIM_SUPERVISOR_FILES_REOPEN_H

#include "sim/supervisor/files/tree.h"

/* Notes that the node's copy `c` has replaced the real file at `path`, so that reopen_stale_files
 * redirects the file's open descriptors. */
void reopen_later(const char *path, const struct stat *real, struct content *c);

/* Points the stale descriptors of a thread's process at the node's copies. The thread must be
 * stopped at a call. */
void reopen_stale_files(struct thread *t);

#endif

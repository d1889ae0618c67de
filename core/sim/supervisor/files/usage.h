/* usage.h - tells the simulator which files a program uses. This shows whether two nodes expect to
 * share a file, and whether a program keeps state on disk, that is, reads back what it wrote before
 * a restart. The simulator knows which files are only the caches of a runtime. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_USAGE_H
#define HEARSAY_SIM_SUPERVISOR_FILES_USAGE_H

#include "sim/supervisor/files/tree.h"
#include "sim/turn/turn.h"

/* Prepares a start of the program. */
void usage_restart(void);

/* Notes a use of the file at a path. */
void usage_note(enum turn_note kind, const char *path);

/* Notes that the program opens one of its own files with these flags. */
void usage_note_open(struct content *c, int flags);

/* Notes that the program reads one of its own files. */
void usage_note_read(struct content *c);

/* Notes that the program changes the bytes of a file. Sets `is_log` if its name ends with .log. */
void usage_note_write(struct content *c);

/* Notes that the program throws away all bytes of a file. */
void usage_note_emptied(struct content *c);

#endif

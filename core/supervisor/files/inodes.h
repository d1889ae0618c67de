/* inodes.h - the inode numbers that a program sees of its sockets and pipes. The real ones differ
 * from run to run. */
#ifndef HEARSAY_SUPERVISOR_FILES_INODES_H
#define HEARSAY_SUPERVISOR_FILES_INODES_H

#include "supervisor/tracee/node.h"

void inodes_reset(void);

/* Numbers them in the order in which the program asks. */
ino_t inodes_translate(ino_t real);

/* The same within the target of a link in /proc, such as "socket:[7]". Other targets stay. */
void inodes_translate_link(char *target, size_t room);

#endif

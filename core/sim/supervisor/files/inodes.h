/* inodes.h - the inode numbers that a program sees of its sockets and pipes. The real ones differ
 * from run to run. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_INODES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_INODES_H

#include "sim/supervisor/tracee/node.h"

void inodes_reset(void);

/* Returns the inode number that the program sees for a real inode. Numbers are assigned in the
 * order in which the program first asks for them. */
ino_t inodes_translate(ino_t real);

/* Translates the inode number in the target of a /proc link, such as "socket:[7]" or "pipe:[7]".
 * Other targets are left unchanged. */
void inodes_translate_link(char *target, size_t room);

#endif

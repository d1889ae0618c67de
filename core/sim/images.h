/* images.h - temporary files that all threads share, such as the prepared disk of a server. They
 * have no name in any folder, so none outlives the program, however that ends. */
#ifndef HEARSAY_SIM_IMAGES_H
#define HEARSAY_SIM_IMAGES_H

#include "base/bytes.h"

/* The descriptor of the file that has a key, or -1. */
int images_find(struct slice key);

/* Keeps a copy of a descriptor, unless the key has a file already. Returns 0, or -1 with errno. */
int images_keep(struct slice key, int fd);

/* Closes all files. No run may be under way. */
void images_forget(void);

#endif

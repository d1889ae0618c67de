/* images.h - temporary files that all threads share, such as the prepared disk of a server. The
 * files have no name in any folder, so they disappear when the program ends, even if it crashes. */
#ifndef HEARSAY_SIM_IMAGES_H
#define HEARSAY_SIM_IMAGES_H

#include "base/bytes.h"

/* Returns the descriptor of the file that is kept under `key`, or -1. */
[[nodiscard]] int images_find(struct slice key);

/* Keeps a duplicate of `fd` under `key`, unless that key already has a file. Returns 0, or -1 with
 * errno. */
[[nodiscard]] int images_keep(struct slice key, int fd);

/* Closes all kept files. Call it only while no run is in progress. */
void images_forget(void);

#endif

/* bundle.h - the files that are inside the executable `hearsay`: the library, the simulator, the
 * page and the challenges. Their paths begin with BUNDLE_ROOT, as in
 * <hearsay>/lua/hearsay/init.lua. ./node and ./sim have no bundle; they read the clone. */
#ifndef HEARSAY_BASE_BUNDLE_H
#define HEARSAY_BASE_BUNDLE_H

#include <stddef.h>
#include <stdio.h>

#define BUNDLE_ROOT "<hearsay>"

struct bundle_file {
  const char *path;   /* NULL ends a list */
  const char *packed; /* see lz.h */
  size_t size_bytes;  /* unpacked; never 0 */
  /* A module may also have the bytecode that this build's Lua made of it, with its lines. */
  const char *packed_code; /* or NULL */
  size_t code_bytes;       /* unpacked */
};

/* Sets the files of this process, or none for NULL. Call it before there are threads. */
void bundle_use(const struct bundle_file *files);

/* Returns the list, which may be empty. */
const struct bundle_file *bundle_files(void);

/* Returns the file with this path, or NULL. */
const struct bundle_file *bundle_find(const char *path);

/* Opens a file of the bundle, or else of the machine, for reading. Fails as fopen does. */
FILE *bundle_open(const char *path);

#endif

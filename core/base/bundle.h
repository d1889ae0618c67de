/* bundle.h - the files that are inside the executable `hearsay`: the library, the simulator, the
 * page and the challenges. Their paths begin with BUNDLE_ROOT, as in
 * <hearsay>/lua/hearsay/init.lua. ./node and ./sim have no bundle; they read the clone. */
#ifndef HEARSAY_BASE_BUNDLE_H
#define HEARSAY_BASE_BUNDLE_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdio.h>

#define BUNDLE_ROOT "<hearsay>"

struct bundle_file {
  const char *path;   /* NULL marks the end of the list of files */
  const char *packed; /* the compressed content; see lz.h */
  size_t size_bytes;  /* the size after unpacking; never 0 */
  /* A Lua module may also come precompiled by this build's Lua. The bytecode keeps its line
   * numbers. */
  const char *packed_code; /* the compressed bytecode, or NULL */
  size_t code_bytes;       /* the size of the bytecode after unpacking */
};

/* Sets the bundle of this process, whose files are in the order of strcmp. NULL means no bundle. Call it before starting any thread. */
void bundle_use(const struct bundle_file *files);

/* Returns the list of bundled files, which may be empty. */
const struct bundle_file *bundle_files(void);

/* Returns the file with this path, or NULL. */
const struct bundle_file *bundle_find(const char *path);

/* Opens a file for reading: from the bundle if its path begins with BUNDLE_ROOT, and otherwise from
 * the disk. Fails as fopen does. */
FILE *bundle_open(const char *path);

/* Appends the whole content of the file that bundle_open opens. Returns 0, or -1 with errno. */
[[nodiscard]] int bundle_read(const char *path, struct bytes *content);

#endif

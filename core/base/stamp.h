/* stamp.h - numbers that tell whether a real file has changed, without reading it. */
#ifndef HEARSAY_BASE_STAMP_H
#define HEARSAY_BASE_STAMP_H

#include "base/hash.h"
#include "base/system.h"

#include <sys/stat.h>

/* Returns a number that changes when the file is replaced, or its owner or permissions change. It
 * is never 0. */
static inline int64_t stamp_of_identity(const struct stat *s)
{
  const uint64_t fields[] = {(uint64_t)s->st_dev, s->st_ino, s->st_mode, s->st_uid, s->st_gid};
  return (int64_t)(hash_bytes(fields, sizeof fields, 0) | 1);
}

/* As stamp_of_identity, but the number also changes when a file is written, or when an entry is
 * added to or removed from a folder. */
static inline int64_t stamp_of_content(const struct stat *s)
{
  const int64_t fields[] = {stamp_of_identity(s), s->st_size, s->st_ctim.tv_sec,
                            s->st_ctim.tv_nsec};
  return (int64_t)(hash_bytes(fields, sizeof fields, 0) | 1);
}

#endif

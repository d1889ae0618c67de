/* segments.h - reads a log of format 2, which has several files:
 *
 *   NAME     the mark: a header that says that there is a log
 *   NAME+7   a segment. The log begins with segment 1, and the seal at the end of each segment has
 *            the number of the next. The one without a seal is the last
 *
 * Segments that a seal skips are left over from a compaction, and do not count. */
#ifndef HEARSAY_STORE_SEGMENTS_H
#define HEARSAY_STORE_SEGMENTS_H

#include "store/wal_format.h"

enum { SEGMENTS_HEADER_BYTES = 40 };

struct segments {
  const uint64_t *numbers; /* the numbers of the segment files, ascending */
  size_t count;

  /* Opens a segment. Returns NULL with `e` filled on failure. */
  struct file *(*open)(void *ctx, uint64_t number, struct error *e);
  wal_take *take;
  void *ctx;

  uint64_t number;  /* after an error: the segment that it is about, or 0 for the whole log */
  struct bytes cut; /* the torn tail; the caller frees it */
};

/* Passes all records to `take`. `mark` is the file NAME. Returns 0; or -1 with `e` filled if
 * a file is damaged or missing. Changes no file. O(their length). */
[[nodiscard]] int segments_read(struct segments *s, struct file *mark, struct error *e);

#endif

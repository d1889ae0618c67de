/* reader.h - reads a file of any size through a window in memory. */
#ifndef HEARSAY_STORE_READER_H
#define HEARSAY_STORE_READER_H

#include "store/file.h"

enum { READER_WINDOW_BYTES = 128 << 10 };

/* The bytes before `end` must not change while a reader is in use. */
struct reader {
  struct file *file;
  uint64_t end;
  size_t ahead_bytes; /* each read of the file fetches at least this many bytes, up to `end` */
  struct error error; /* why a read has failed, or empty; later reads of the file fail too */

  /* private */
  struct bytes window;
  uint64_t window_at;
};

/* Returns a reader for a sequential pass over the whole file. */
struct reader reader_of(struct file *f);

/* Frees the window and forgets the error. The reader stays usable. */
void reader_reset(struct reader *r);

static inline bool reader_has_failed(const struct reader *r)
{
  return r->error.text[0] != '\0';
}

/* Returns whether the `count` bytes from position `at` are in the window. */
static inline bool reader_has(const struct reader *r, uint64_t at, size_t count)
{
  return at >= r->window_at && at + count <= r->window_at + r->window.length;
}

/* Returns `count` bytes from position `at`, which are valid until the next call. `count` must be at
 * least 1. Returns NULL if they reach past `end`, or on an error. */
const char *reader_get(struct reader *r, uint64_t at, size_t count);

/* Returns the first bytes of a range, at most one window. The result is empty if the range is
 * empty, or on an error. */
struct slice reader_piece(struct reader *r, uint64_t at, uint64_t end);

/* Extends a CRC32C over a range of the file. It reads one window at a time, so a damaged length
 * field cannot cause a huge allocation. */
uint32_t reader_checksum(struct reader *r, uint32_t crc, uint64_t at, uint64_t end);

#endif

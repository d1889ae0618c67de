/* wal_file.h - one file of a write-ahead log, with its newest bytes in memory: a cache of written
 * records, and then the pending ones that the disk has not taken yet.
 *
 * Functions that return an int return 0, or -1 with `e` filled. */
#ifndef HEARSAY_STORE_WAL_FILE_H
#define HEARSAY_STORE_WAL_FILE_H

#include "store/wal_format.h"

struct wal_file {
  struct file *file; /* NULL if no file is open */
  int version;
  uint64_t bytes;        /* the size of the header and the written records */
  uint64_t records;      /* the number of records, including pending records */
  uint64_t noted;        /* the synced length in the header */
  int spare_slot;        /* the header's slot that gets the next synced length */
  struct error obstacle; /* why nothing may be appended yet, or empty */

  struct bytes tail; /* the cached and pending records, always in the current format */
  uint64_t tail_at;
  uint64_t padded; /* the file's length, including the padding of zeros at its end */
};

/* Takes ownership of `file`, even on failure, and resets it to just a header. */
[[nodiscard]] int wal_file_create(struct wal_file *f, struct file *file, struct error *e);
void wal_file_close(struct wal_file *f);

/* Returns the position at which the next record will be added. */
static inline uint64_t wal_file_end(const struct wal_file *f)
{
  return f->tail_at + f->tail.length;
}

/* Adds a pending record. */
[[nodiscard]] int wal_file_add(struct wal_file *f, const struct log_record *r, struct error *e);

/* Writes the pending records to the file, without syncing it. */
[[nodiscard]] int wal_file_write(struct wal_file *f, struct error *e);

/* Writes a synced length into the header, unless the header already has at least that length. */
[[nodiscard]] int wal_file_note(struct wal_file *f, uint64_t synced, struct error *e);

/* Reads the record at a position. The record is valid until the file or the reader is used
 * again. */
[[nodiscard]] int wal_file_get(const struct wal_file *f, struct reader *through, uint64_t position,
                               struct wal_record *r, struct error *e);

#endif

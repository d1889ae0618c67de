/* wal_format.h - encodes and parses the file of a write-ahead log (store/wal.h). wal_format.c
 * begins with a description of the format. Nothing here changes a file. */
#ifndef HEARSAY_STORE_WAL_FORMAT_H
#define HEARSAY_STORE_WAL_FORMAT_H

#include "base/bytes.h"
#include "base/error.h"
#include "store/log.h"
#include "store/reader.h"

#include <stdint.h>

enum {
  WAL_SEGMENTED = 2, /* the version that store/segments.h reads */
  WAL_UNMARKED = 3,
  WAL_MARKED = 4,  /* the version with sync marks */
  WAL_VERSION = 5, /* the version that we write */
  WAL_SLOTS_AT = 16,
  WAL_SLOT_BYTES = 12,
  WAL_HEADER_BYTES = 40,
  WAL_RECORD_BYTES = 24 /* without key and value */
};

/* Returns the size of a file's header, which is the position of the first record. */
static inline size_t wal_header_bytes(int version)
{
  return version == WAL_VERSION ? WAL_HEADER_BYTES : WAL_SLOTS_AT;
}

/* Returns the size of a record without its key and value. */
static inline size_t wal_record_bytes(int version)
{
  return version == WAL_VERSION ? WAL_RECORD_BYTES : WAL_RECORD_BYTES + 8;
}

/* --- writing */

void wal_encode_header(char to[WAL_HEADER_BYTES]);
void wal_encode_slot(char to[WAL_SLOT_BYTES], uint64_t synced);

/* Appends a record that will be at `position` in the file. Returns 0, or -1 on out of memory. */
[[nodiscard]] int wal_encode(struct bytes *to, const struct log_record *r, uint64_t position);

/* --- reading */

struct wal_record {
  struct log_record change;
  size_t length;
  bool is_mark;    /* a sync mark of version 4, which holds no change */
  uint64_t synced; /* the synced length that the record holds; 0 from version 5 on */
};

/* Decodes a record that is known to be valid. */
void wal_decode(const char *record, int version, struct wal_record *r);

/* Reads the record at a position. Returns whether it is valid. */
int wal_parse(struct reader *from, int version, uint64_t position, struct wal_record *r);

/* Returns whether the `length` bytes at `record` are a valid entry in the current format, with this
 * position, key and offset. It is faster than wal_parse. */
bool wal_is_entry(const char *record, size_t length, uint64_t position, struct slice key,
                  int64_t offset);

/* A callback that receives each record that is read back from a file. It returns 0, or -1 with `e`
 * filled. */
typedef int wal_take(void *ctx, const struct log_record *r, struct error *e);

/* Describes what wal_read has found in a file. */
struct wal_found {
  int version;     /* 0 if the file has no complete header */
  uint64_t synced; /* the length that is known to be durable */
  int spare_slot;  /* the header's slot that does not hold that length */
  /* the end of the last valid record; during `take`, the start of the current record */
  uint64_t end;
  uint64_t tail_end; /* the end of the torn tail, which begins at `end` */
  uint64_t records;  /* the number of records, not counting sync marks */
  bool is_damaged;   /* synced bytes are wrong or missing, from `end` on */
};

/* Passes the records of a file to `take`. For WAL_SEGMENTED it only sets the version. Returns 0; or
 * -1 with `e` filled if the file is damaged, not a log, or of an unknown version. O(its length). */
[[nodiscard]] int wal_read(struct file *file, wal_take *take, void *ctx, struct wal_found *found,
                           struct error *e);

/* The callbacks and the results of wal_salvage. */
struct wal_salvage {
  wal_take *take;                                     /* gets each valid record; may be NULL */
  void (*drop)(void *ctx, uint64_t at, uint64_t end); /* gets each lost range; may be NULL */
  void *ctx;
  uint64_t records;       /* the valid records found */
  uint64_t dropped_bytes; /* the bytes that are damaged or missing */
  int knows_end;          /* the header says how long the file was */
};

/* Finds all valid records, even after damage or without a header. A record's checksum includes its
 * position, so a copy of a record inside a value is not mistaken for a record. Returns 0; or -1
 * with `e` filled if the file is unreadable, not a log, or not of version 3 to 5. O(its length). */
[[nodiscard]] int wal_salvage(struct file *file, struct wal_salvage *s, struct error *e);

/* Returns whether the invalid bytes from `at` up to `end` contain a long run of zeros. Such a run
 * is left when a write never reaches the disk although a later write does. */
bool wal_is_hole(struct reader *from, uint64_t at, uint64_t end);

/* Reads a little-endian integer of up to 8 bytes. */
ALWAYS_INLINE uint64_t wal_integer(const char *at, int bytes)
{
  unsigned char b[8] = {};
  memcpy(b, at, (size_t)bytes);
  return b[0] | (uint64_t)b[1] << 8 | (uint64_t)b[2] << 16 | (uint64_t)b[3] << 24 |
         (uint64_t)b[4] << 32 | (uint64_t)b[5] << 40 | (uint64_t)b[6] << 48 | (uint64_t)b[7] << 56;
}

#endif

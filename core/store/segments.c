/* Integers are little-endian. A file is a header and then records without gaps.
 *
 *   header, 40 bytes
 *     0   8  "HEARSAY" and byte 0x0a
 *     8   4  version of the format: 2
 *    12   8  salt: random bits
 *    20   4  CRC32C of bytes 0 to 19
 *    24   4  kind: 0 the mark, 1 a segment that was appended to, 2 one that a compaction wrote
 *    28   8  number of the segment, from 1; in the mark 0
 *    36   4  CRC32C of bytes 0 to 35
 *
 *   record of k bytes of key and v bytes of value, 32 + k + v bytes
 *     0   4  CRC32C of the salt and of the record's bytes from 4 on
 *     4   4  its length
 *     8   4  k
 *    12   1  type: 1 an entry, 2 a committed offset, 3 a start offset, 4 a seal
 *    13   3  how many of the records just before it were not synced; 2^24 - 1: so many or more
 *    16   8  sequence: 1 in the first record of the log, then one more in each
 *    24   8  offset; in a seal, the number of the next segment
 *    32   k  key, and then the value. A seal's value is the first sequence of the next segment
 *
 * The log may end with invalid bytes from a torn write. We treat them as damage instead if a
 * compaction wrote their segment, or if a later record says that they were synced. No later record
 * can vouch for the last sync. So we also treat them as damage whenever a valid record follows,
 * unless they look like a lost write (wal_is_hole). */
#include "store/segments.h"

#include "base/crc32c.h"

#include <inttypes.h>
#include <string.h>

enum { RECORD_BYTES = 32, SEAL = 4, SEAL_BYTES = 8, MANY_UNSYNCED = 0xffffff };
enum kind { MARK, APPENDED, COMPACTED };

struct record {
  struct log_record change;
  bool is_seal;
  uint64_t sequence;
  uint64_t synced; /* the sequence of the last record that is known to be synced, or 0 */
};

struct segment {
  struct reader from;
  uint32_t salt; /* the checksum of the header's salt */
};

static int open_segment(struct segments *s, struct segment *data, struct error *e)
{
  struct file *file = s->open(s->ctx, s->number, e);
  if (file == nullptr)
    return -1;
  *data = (struct segment){.from = reader_of(file)};
  return 0;
}

/* Frees the reader's window. Returns `result`, or -1 with `e` filled if a read has failed. */
static int end_reading(struct segment *data, int result, struct error *e)
{
  if (reader_has_failed(&data->from))
    result = error_set(e, "%s", data->from.error.text);
  reader_reset(&data->from);
  return result;
}

/* Closes the file of a segment, and returns the result of end_reading. */
static int close_segment(struct segment *data, int result, struct error *e)
{
  data->from.file->vtable->close(data->from.file);
  return end_reading(data, result, e);
}

/* Checks the header of a file, and returns the file's enum kind, or -1 with `e` filled. */
static int read_header(struct segment *data, uint64_t number, struct error *e)
{
  const struct slice start = reader_piece(&data->from, 0, data->from.end);
  if (start.length < SEGMENTS_HEADER_BYTES)
    return error_set(e, "its header is damaged: it ends at byte %zu", start.length);
  if (memcmp(start.data, "HEARSAY\n\2\0\0\0", 12) != 0 ||
      wal_integer(start.data + 36, 4) != crc32c(0, start.data, 36))
    return error_set(e, "its header is damaged between byte 0 and byte 39");
  uint64_t kind = wal_integer(start.data + 24, 4);
  if (kind > COMPACTED || (kind == MARK) != (number == 0) ||
      wal_integer(start.data + 28, 8) != number)
    return error_set(e, "its header is that of another file");
  data->salt = crc32c(0, start.data + 12, 8);
  return (int)kind;
}

/* Reads the record at a position. Returns its length, or 0 when it is not valid. */
static size_t parse(struct segment *data, uint64_t position, struct record *r)
{
  const char *at = reader_get(&data->from, position, RECORD_BYTES);
  if (at == nullptr)
    return 0;
  const uint64_t left = data->from.end - position, checksum = wal_integer(at, 4);
  size_t length = (size_t)wal_integer(at + 4, 4), key = (size_t)wal_integer(at + 8, 4);
  uint64_t type = wal_integer(at + 12, 1), unsynced = wal_integer(at + 13, 3);
  if (length > left || length < RECORD_BYTES || key > length - RECORD_BYTES || type < LOG_ENTRY ||
      type > SEAL || (type == SEAL && length - key != RECORD_BYTES + SEAL_BYTES) ||
      checksum != reader_checksum(&data->from, data->salt, position + 4, position + length))
    return 0;
  at = reader_get(&data->from, position, length);
  if (at == nullptr)
    return 0;
  r->change = (struct log_record){.kind = (enum log_kind)type,
                                  .offset = (int64_t)wal_integer(at + 24, 8),
                                  .key = {at + RECORD_BYTES, key},
                                  .value = {at + RECORD_BYTES + key, length - RECORD_BYTES - key}};
  r->is_seal = type == SEAL;
  r->sequence = wal_integer(at + 16, 8);
  r->synced = unsynced < MANY_UNSYNCED && unsynced < r->sequence ? r->sequence - 1 - unsynced : 0;
  return length;
}

/* --- the end of the log ------------------------------------------------------------ */

/* What we know about the valid records that follow the first invalid record. */
struct later {
  uint64_t sequence; /* the sequence of the log's last record */
  bool has_witness;  /* a later record says that the invalid record was synced */
};

/* Scans for valid records from position `from` on, and updates `l`. Returns the position of the
 * first such record, or the file's length if there is none. */
static uint64_t find_later(struct later *l, struct segment *data, uint64_t from)
{
  struct record r;
  uint64_t first = data->from.end;
  for (uint64_t at = from; at + RECORD_BYTES <= data->from.end; at++) {
    if (parse(data, at, &r) == 0 || r.sequence <= l->sequence)
      continue;
    if (at < first)
      first = at;
    l->has_witness |= r.synced > l->sequence;
  }
  return first;
}

/* Returns whether `count` bytes are too few for a seal, so that they may be a record that was cut
 * short. */
static bool ends_early(uint64_t count)
{
  return count < RECORD_BYTES + SEAL_BYTES;
}

/* Adds the rest of a segment, from `at` on, to the torn tail. It adds nothing if a later record
 * shows that those bytes were synced, since they are then damaged. */
static int cut(struct segments *s, const struct later *l, struct segment *data, uint64_t at,
               struct error *e)
{
  struct slice piece;
  for (; !l->has_witness && (piece = reader_piece(&data->from, at, data->from.end)).length > 0;
       at += piece.length)
    if (bytes_append_slice(&s->cut, piece) != 0)
      return error_set(e, "out of memory");
  return 0;
}

static int cut_segment(struct segments *s, struct later *l, struct segment *data, struct error *e)
{
  if (read_header(data, s->number, e) < 0)
    return -1;
  (void)find_later(l, data, SEGMENTS_HEADER_BYTES);
  return cut(s, l, data, 0, e);
}

/* Adds the records of later segments to the torn tail. Returns 1 if there are any, 0 if not, or -1
 * with `e` filled. */
static int cut_later_segments(struct segments *s, struct later *l, struct error *e)
{
  struct segment data;
  uint64_t last = s->number;
  int result = 0;
  for (size_t i = 0; i < s->count && result >= 0; i++) {
    if (s->numbers[i] <= last)
      continue;
    s->number = s->numbers[i];
    if (open_segment(s, &data, e) != 0)
      return -1;
    if (data.from.end > SEGMENTS_HEADER_BYTES) /* otherwise it was created but never used */
      result = cut_segment(s, l, &data, e) == 0 ? 1 : -1;
    result = close_segment(&data, result, e);
  }
  if (result >= 0)
    s->number = last;
  return result;
}

/* Handles the end of a segment that has no seal, and whose valid records end at `end`. It keeps the
 * rest as the torn tail. Returns 0, or -1 with `e` filled if the rest is damaged. */
static int take_tail(struct segments *s, struct segment *data, uint64_t end, uint64_t sequence,
                     struct error *e)
{
  struct later l = {.sequence = sequence};
  uint64_t next = find_later(&l, data, end);
  int has_later_segment = cut(s, &l, data, end, e) == 0 ? cut_later_segments(s, &l, e) : -1;
  if (has_later_segment < 0)
    return -1;
  if (l.has_witness)
    return error_set(
      e, "the record at byte %" PRIu64 " is damaged or missing, although it was on the disk", end);
  bool is_followed = next < data->from.end || (has_later_segment && !ends_early(next - end));
  if (is_followed && !wal_is_hole(&data->from, end, next))
    return error_set(e, "the record at byte %" PRIu64 " is damaged, and whole records follow", end);
  return 0;
}

/* --- segments ------------------------------------------------------------------------ */

/* Moves on to the segment that a seal names. Returns 1, or -1 with `e` filled. */
static int follow(struct segments *s, const struct record *seal, uint64_t *sequence,
                  struct error *e)
{
  uint64_t next = (uint64_t)seal->change.offset;
  if (next <= s->number)
    return error_set(e, "its seal names an earlier segment");
  s->number = next;
  *sequence = wal_integer(seal->change.value.data, SEAL_BYTES) - 1;
  return 1;
}

/* Passes the records of segment s->number to `take`. `sequence` holds the sequence number of the
 * last record so far. Returns 1 if another segment follows, 0 if not, or -1 with `e` filled. */
static int take_segment(struct segments *s, struct segment *data, uint64_t *sequence,
                        struct error *e)
{
  struct record r;
  uint64_t at = SEGMENTS_HEADER_BYTES, length;
  int kind = read_header(data, s->number, e);
  if (kind < 0)
    return -1;
  for (; (length = parse(data, at, &r)) > 0 && r.sequence == *sequence + 1; at += length) {
    *sequence = r.sequence;
    if (r.is_seal && at + length < data->from.end)
      return error_set(e, "it is damaged: it goes on behind its seal, at byte %" PRIu64,
                       at + length);
    if (r.is_seal)
      return follow(s, &r, sequence, e);
    if (s->take(s->ctx, &r.change, e) != 0)
      return -1;
  }
  if (kind == COMPACTED)
    return error_set(
      e, "the record at byte %" PRIu64 " is damaged or missing, although it was on the disk", at);
  return take_tail(s, data, at, *sequence, e);
}

static bool has_file(const struct segments *s)
{
  for (size_t i = 0; i < s->count; i++)
    if (s->numbers[i] == s->number)
      return true;
  return false;
}

int segments_read(struct segments *s, struct file *mark, struct error *e)
{
  struct segment data = {.from = reader_of(mark)};
  uint64_t sequence = 0;
  int result = 1;
  s->number = 0;
  if (end_reading(&data, read_header(&data, 0, e), e) < 0)
    return -1;
  if (data.from.end > SEGMENTS_HEADER_BYTES)
    return error_set(e, "it is damaged: it goes on behind its header, at byte 40");
  for (s->number = 1; result == 1;) {
    if (!has_file(s))
      return error_set(e, "this segment is missing");
    if (open_segment(s, &data, e) != 0)
      return -1;
    result = close_segment(&data, take_segment(s, &data, &sequence, e), e);
  }
  return result;
}

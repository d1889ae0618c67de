/* Integers are little-endian. The file is a header, records without gaps, and perhaps zeros.
 *
 *   header, 40 bytes
 *     0  8  "HEARSAY" and byte 0x0a
 *     8  4  version of the format: 5
 *    12  4  CRC32C of bytes 0 to 11
 *    16 12  slot 0: how many bytes of the file are durable for sure (8), and a CRC32C of that (4)
 *    28 12  slot 1: the same
 *
 *   record of k bytes of key and v bytes of value, 24 + k + v bytes
 *     0  4  CRC32C of the record's position in the file (8 bytes) and of its bytes from 4 on
 *     4  4  its length
 *     8  8  offset
 *    16  4  k
 *    20  4  type: 1 an entry, 2 a committed offset, 3 a start offset
 *    24  k  key, and then the value
 *
 * A record is valid if and only if it lies in the file as a whole, its type is known and its
 * checksum is right. The synced length is the highest one in a valid slot. An invalid record
 * before that length is damaged, and a later one begins a torn tail.
 *
 *   - After each sync, and before the sync is reported, the log overwrites the older slot. The
 *     other slot stays valid, even for a program that copies the file at that moment.
 *   - A file is synced before it gets the log's name. So no crash leaves a log without a header.
 *
 * A slot becomes durable only with the next sync. If a power failure loses the slot, damage to the
 * records of the last sync looks like a torn tail. That is why the node keeps the bytes that it
 * cuts off.
 *
 * Versions 3 and 4 have no slots. Instead each record has the synced length in 8 more bytes after
 * its own length. In version 4 a sync mark, a record of type 4, follows each sync. In version 3 an
 * invalid record counts as damaged whenever a valid one follows, unless it looks like a lost write. */
#include "store/wal_format.h"

#include "base/crc32c.h"

#include <inttypes.h>
#include <string.h>

enum { MAGIC_BYTES = 8, SYNC_MARK = 4 };

ALWAYS_INLINE void put(char *at, uint64_t value, int bytes)
{
  const char all[] = {(char)value,         (char)(value >> 8),  (char)(value >> 16),
                      (char)(value >> 24), (char)(value >> 32), (char)(value >> 40),
                      (char)(value >> 48), (char)(value >> 56)};
  memcpy(at, all, (size_t)bytes);
}

ALWAYS_INLINE uint32_t checksum_of(uint64_t number)
{
  char text[8];
  put(text, number, 8);
  return crc32c(0, text, sizeof text);
}

/* --- writing ---------------------------------------------------------------------- */

static void encode_version(char to[WAL_SLOTS_AT], uint64_t version)
{
  memcpy(to, "HEARSAY\n", MAGIC_BYTES + 1);
  put(to + MAGIC_BYTES, version, 4);
  put(to + 12, crc32c(0, to, 12), 4);
}

void wal_encode_slot(char to[WAL_SLOT_BYTES], uint64_t synced)
{
  put(to, synced, 8);
  put(to + 8, checksum_of(synced), 4);
}

void wal_encode_header(char to[WAL_HEADER_BYTES])
{
  encode_version(to, WAL_VERSION);
  wal_encode_slot(to + WAL_SLOTS_AT, WAL_HEADER_BYTES);
  wal_encode_slot(to + WAL_SLOTS_AT + WAL_SLOT_BYTES, WAL_HEADER_BYTES);
}

int wal_encode(struct bytes *to, const struct log_record *r, uint64_t position)
{
  size_t length = WAL_RECORD_BYTES + r->key.length + r->value.length;
  if (bytes_reserve(to, length) != 0)
    return -1;
  char *at = to->data + to->length;
  put(at + 4, length, 4);
  put(at + 8, (uint64_t)r->offset, 8);
  put(at + 16, r->key.length, 4);
  put(at + 20, (uint64_t)r->kind, 4);
  to->length += WAL_RECORD_BYTES;
  (void)bytes_append_slice(to, r->key); /* cannot fail, since the space is reserved */
  (void)bytes_append_slice(to, r->value);
  put(at, crc32c(checksum_of(position), at + 4, length - 4), 4);
  return 0;
}

/* --- the header --------------------------------------------------------------------- */

/* Returns the version, 0 if the file ends within its header, or -1 with `e` filled. */
static int read_version(struct slice data, struct error *e)
{
  static const char zeros[WAL_SLOTS_AT] = {};
  char whole[WAL_SLOTS_AT];
  if (data.length == 0 ||
      (data.length <= sizeof zeros && memcmp(data.data, zeros, data.length) == 0))
    return 0;
  uint64_t version = 0;
  if (data.length > MAGIC_BYTES)
    version = wal_integer(data.data + MAGIC_BYTES, data.length < MAGIC_BYTES + 4 ? 1 : 4);
  encode_version(whole, version);
  size_t at = 0;
  while (at < sizeof whole && at < data.length && data.data[at] == whole[at])
    at++;
  const bool is_known = version >= WAL_SEGMENTED && version <= WAL_VERSION;
  if (at > MAGIC_BYTES && version == WAL_SEGMENTED)
    return WAL_SEGMENTED;
  if (at == sizeof whole && is_known)
    return data.length < wal_header_bytes((int)version) ? 0 : (int)version;
  if (at == data.length && at < sizeof whole)
    return 0;
  if (is_known)
    return error_set(e, "its header is damaged at byte %zu", at);
  if (at < MAGIC_BYTES)
    return error_set(e, "it is not a log");
  return error_set(
    e, "its format is version %" PRIu64 ", and this program knows versions %d to %d%s", version,
    WAL_SEGMENTED, WAL_VERSION, at == sizeof whole ? "" : "; or its header is damaged at byte 8");
}

static void read_slots(const char *at, struct wal_found *found)
{
  for (int slot = 0; slot < 2; slot++, at += WAL_SLOT_BYTES) {
    const uint64_t synced = wal_integer(at, 8);
    if (wal_integer(at + 8, 4) == checksum_of(synced) && synced > found->synced) {
      found->synced = synced;
      found->spare_slot = !slot;
    }
  }
}

/* --- records ------------------------------------------------------------------------- */

void wal_decode(const char *record, int version, struct wal_record *r)
{
  const size_t head = wal_record_bytes(version);
  const char *text = record + head;
  const size_t key = (size_t)wal_integer(text - 8, 4);
  const uint64_t type = wal_integer(text - 4, 4);
  r->length = (size_t)wal_integer(record + 4, 4);
  r->is_mark = type == SYNC_MARK;
  r->synced = version == WAL_VERSION ? 0 : wal_integer(record + 8, 8);
  r->change = (struct log_record){.kind = (enum log_kind)type,
                                  .offset = (int64_t)wal_integer(text - 16, 8),
                                  .key = {text, key},
                                  .value = {text + key, r->length - head - key}};
}

int wal_parse(struct reader *from, int version, uint64_t position, struct wal_record *r)
{
  const size_t head = wal_record_bytes(version);
  const char *at = reader_get(from, position, head);
  if (at == nullptr)
    return 0;
  const uint64_t checksum = wal_integer(at, 4), type = wal_integer(at + head - 4, 4);
  const size_t length = (size_t)wal_integer(at + 4, 4);
  if (length > from->end - position || length < head + wal_integer(at + head - 8, 4) ||
      type < LOG_ENTRY || type > SYNC_MARK)
    return 0;
  const uint32_t seed = checksum_of(position);
  if (length > READER_WINDOW_BYTES && !reader_has(from, position, length) &&
      reader_checksum(from, seed, position + 4, position + length) != checksum)
    return 0;
  at = reader_get(from, position, length);
  if (at == nullptr || crc32c(seed, at + 4, length - 4) != checksum)
    return 0;
  wal_decode(at, version, r);
  return 1;
}

bool wal_is_entry(const char *record, size_t length, uint64_t position, struct slice key,
                  int64_t offset)
{
  return wal_integer(record + 4, 4) == length && wal_integer(record + 8, 8) == (uint64_t)offset &&
         wal_integer(record + 16, 4) == key.length && wal_integer(record + 20, 4) == LOG_ENTRY &&
         slice_equal((struct slice){record + WAL_RECORD_BYTES, key.length}, key) &&
         wal_integer(record, 4) == crc32c(checksum_of(position), record + 4, length - 4);
}

/* --- the end of the log --------------------------------------------------------------- */

bool wal_is_hole(struct reader *from, uint64_t at, uint64_t end)
{
  enum { HOLE_BYTES = 32 }; /* a record's fields never have this many zeros in a row */
  size_t zeroes = 0;
  for (const char *c; at < end && zeroes < HOLE_BYTES && (c = reader_get(from, at, 1)) != nullptr;
       at++)
    zeroes = *c == '\0' ? zeroes + 1 : 0;
  return zeroes == HOLE_BYTES;
}

/* Returns where the file's data ends, without the padding of zeros. The result is at least `at`. */
static uint64_t end_of_data(struct reader *from, uint64_t at)
{
  uint64_t end = at;
  for (struct slice s; (s = reader_piece(from, at, from->end)).length > 0; at += s.length) {
    if (s.data[0] == '\0' && memcmp(s.data, s.data + 1, s.length - 1) == 0)
      continue;
    for (end = at + s.length; s.data[end - at - 1] == '\0';)
      end--;
  }
  return end;
}

/* As check_end, for versions 3 and 4, in which later records show whether the tail was synced. */
static int check_old_tail(struct reader *from, const struct wal_found *found, struct error *e)
{
  struct wal_record r;
  uint64_t end = found->end, next = 0;
  bool is_appended = false; /* whether a later record was appended, and not copied by a rewrite */
  for (uint64_t at = end + 1; at < from->end; at++) {
    if (!wal_parse(from, found->version, at, &r))
      continue;
    if (r.synced > end)
      return error_set(e,
                       "the record at byte %" PRIu64 " is damaged; the one at byte %" PRIu64
                       " was written when it was on the disk",
                       end, at);
    if (next == 0)
      next = at;
    is_appended |= r.synced > 0;
  }
  if (found->version == WAL_MARKED || next == 0 || (is_appended && wal_is_hole(from, end, next)))
    return 0;
  return error_set(
    e, "the record at byte %" PRIu64 " is damaged; whole records follow at byte %" PRIu64, end,
    next);
}

/* Returns 0 if the bytes behind the last valid record may be a torn tail, or -1 with `e` filled. */
static int check_end(struct reader *from, const struct wal_found *found, struct error *e)
{
  if (found->version == 0)
    return error_set(e, "it ends at byte %" PRIu64 ", without a whole header", from->end);
  if (found->synced > from->end)
    return error_set(e, "it ends at byte %" PRIu64 ", although %" PRIu64 " bytes were on the disk",
                     from->end, found->synced);
  if (found->synced > found->end)
    return error_set(e, "the record at byte %" PRIu64 " is damaged, although it was on the disk",
                     found->end);
  if (found->version != WAL_VERSION)
    return check_old_tail(from, found, e);
  return found->synced > 0 ? 0 : error_set(e, "its header is damaged at byte %d", WAL_SLOTS_AT);
}

static int read_records(struct reader *from, wal_take *take, void *ctx, struct wal_found *found,
                        struct error *e)
{
  struct wal_record r;
  found->end = wal_header_bytes(found->version);
  for (; wal_parse(from, found->version, found->end, &r); found->end += r.length) {
    if (r.synced > found->synced)
      found->synced = r.synced;
    if (!r.is_mark && take(ctx, &r.change, e) != 0)
      return -1;
    found->records += !r.is_mark;
  }
  found->tail_end = found->version == WAL_VERSION ? end_of_data(from, found->end) : from->end;
  return 0;
}

int wal_read(struct file *file, wal_take *take, void *ctx, struct wal_found *found, struct error *e)
{
  struct reader from = reader_of(file);
  const struct slice start = reader_piece(&from, 0, from.end);
  *found = (struct wal_found){.version = read_version(start, e)};
  int result = found->version < 0 ? -1 : 0;
  if (found->version == WAL_VERSION)
    read_slots(start.data + WAL_SLOTS_AT, found);
  if (found->version == WAL_MARKED && file->vtable->noted_synced != nullptr)
    found->synced = file->vtable->noted_synced(file);
  if (found->version >= WAL_UNMARKED)
    result = read_records(&from, take, ctx, found, e);
  if (result == 0 && found->version != WAL_SEGMENTED) {
    result = check_end(&from, found, e);
    found->is_damaged = result != 0 && !reader_has_failed(&from);
  }
  if (reader_has_failed(&from))
    result = error_set(e, "%s", from.error.text);
  reader_reset(&from);
  return result;
}

/* --- salvage ------------------------------------------------------------------------- */

/* Guesses the version from the first valid record. Versions 3 and 4 have the same records, so both
 * give 4. Returns 0 if there is no valid record. */
static int guess_version(struct reader *from)
{
  struct wal_record r;
  for (uint64_t at = WAL_SLOTS_AT; at < from->end && !reader_has_failed(from); at++)
    for (int version = WAL_VERSION; version >= WAL_MARKED; version--)
      if (wal_parse(from, version, at, &r))
        return version;
  return 0;
}

/* Fills in the version and the synced length. Returns 0, or -1 with `e` filled. */
static int salvage_header(struct reader *from, struct wal_found *found, struct error *e)
{
  const struct slice start = reader_piece(from, 0, from->end);
  found->version = read_version(start, e);
  if (found->version == WAL_SEGMENTED)
    return error_set(e, "a log of format %d cannot be salvaged", WAL_SEGMENTED);
  if (found->version < 0 && start.length >= WAL_SLOTS_AT &&
      wal_integer(start.data + 12, 4) == crc32c(0, start.data, 12))
    return -1; /* an intact header of an unknown version */
  if (start.length >= WAL_HEADER_BYTES && (found->version < 0 || found->version == WAL_VERSION))
    read_slots(start.data + WAL_SLOTS_AT, found);
  if (found->version >= 0)
    return 0;
  found->version = found->synced > 0 ? WAL_VERSION : guess_version(from);
  return found->version > 0 ? 0 : -1;
}

static void drop(struct wal_salvage *s, uint64_t at, uint64_t end)
{
  if (at >= end)
    return;
  s->dropped_bytes += end - at;
  if (s->drop != nullptr)
    s->drop(s->ctx, at, end);
}

static int salvage_records(struct reader *from, const struct wal_found *found,
                           struct wal_salvage *s, struct error *e)
{
  struct wal_record r;
  uint64_t valid_end = wal_header_bytes(found->version);
  for (uint64_t at = valid_end; at < from->end && !reader_has_failed(from);) {
    if (!wal_parse(from, found->version, at, &r)) {
      at++;
      continue;
    }
    drop(s, valid_end, at);
    if (!r.is_mark && s->take != nullptr && s->take(s->ctx, &r.change, e) != 0)
      return -1;
    s->records += !r.is_mark;
    valid_end = at += r.length;
  }
  const uint64_t data_end = end_of_data(from, valid_end);
  drop(s, valid_end, data_end > found->synced ? data_end : found->synced);
  return 0;
}

int wal_salvage(struct file *file, struct wal_salvage *s, struct error *e)
{
  struct reader from = reader_of(file);
  struct wal_found found = {};
  int result = salvage_header(&from, &found, e);
  s->knows_end = found.synced > 0;
  if (result == 0 && found.version > 0)
    result = salvage_records(&from, &found, s, e);
  if (reader_has_failed(&from))
    result = error_set(e, "%s", from.error.text);
  reader_reset(&from);
  return result;
}

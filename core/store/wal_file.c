#include "store/wal_file.h"

#include <inttypes.h>

enum { KEPT_BYTES = 64 << 10, MIN_PADDING = 64 << 10, MAX_PADDING = 8 << 20 };

int wal_file_create(struct wal_file *f, struct file *file, struct error *e)
{
  char header[WAL_HEADER_BYTES];
  *f = (struct wal_file){.file = file, .version = WAL_VERSION};
  f->bytes = f->noted = f->tail_at = sizeof header;
  wal_encode_header(header);
  if (file->vtable->truncate(file, 0, e) != 0)
    return -1;
  return file->vtable->append(file, (struct slice){header, sizeof header}, e);
}

void wal_file_close(struct wal_file *f)
{
  if (f->file != nullptr)
    f->file->vtable->close(f->file);
  bytes_free(&f->tail);
  *f = (struct wal_file){};
}

int wal_file_add(struct wal_file *f, const struct log_record *r, struct error *e)
{
  if (wal_encode(&f->tail, r, wal_file_end(f)) != 0)
    return error_set(e, "out of memory");
  f->records++;
  return 0;
}

/* Extends the file with zeros beyond its data. tar and rsync first get the length of a file, and
 * then read that many bytes. Without padding, a sync in between would give their copy a header
 * whose synced length exceeds the copy's length. */
static void pad(struct wal_file *f)
{
  uint64_t room = f->bytes < MAX_PADDING ? f->bytes : MAX_PADDING;
  if (room < MIN_PADDING)
    room = MIN_PADDING;
  if (f->file->vtable->pad != nullptr && f->padded < f->bytes + room) {
    f->padded = f->bytes + 2 * room;
    f->file->vtable->pad(f->file, f->padded);
  }
}

/* Drops the oldest cached records if the cache is too large. Call it only when no record is
 * pending. */
static void shrink_cache(struct wal_file *f)
{
  const size_t max = f->file->cache_bytes;
  if (f->tail.length <= max)
    return;
  bytes_consume(&f->tail, f->tail.length - max / 4);
  bytes_trim(&f->tail, max + KEPT_BYTES);
  f->tail_at = f->bytes - f->tail.length;
}

int wal_file_write(struct wal_file *f, struct error *e)
{
  if (f->obstacle.text[0] != '\0')
    return error_set(e, "%s", f->obstacle.text);
  const size_t written = (size_t)(f->bytes - f->tail_at);
  if (written < f->tail.length) {
    const struct slice pending = {f->tail.data + written, f->tail.length - written};
    if (f->file->vtable->append(f->file, pending, e) != 0) {
      f->padded = 0;
      return -1;
    }
    f->bytes += pending.length;
    shrink_cache(f);
  }
  pad(f);
  return 0;
}

int wal_file_note(struct wal_file *f, uint64_t synced, struct error *e)
{
  char slot[WAL_SLOT_BYTES];
  if (synced <= f->noted)
    return 0;
  wal_encode_slot(slot, synced);
  const uint64_t at = WAL_SLOTS_AT + (uint64_t)f->spare_slot * sizeof slot;
  if (f->file->vtable->overwrite(f->file, at, (struct slice){slot, sizeof slot}, e) != 0)
    return -1;
  f->noted = synced;
  f->spare_slot = !f->spare_slot;
  return 0;
}

int wal_file_get(const struct wal_file *f, struct reader *through, uint64_t position,
                 struct wal_record *r, struct error *e)
{
  if (position >= f->tail_at) {
    wal_decode(f->tail.data + (position - f->tail_at), WAL_VERSION, r);
    return 0;
  }
  through->file = f->file;
  through->end = f->bytes;
  if (wal_parse(through, f->version, position, r))
    return 0;
  error_set(e, "the record at byte %" PRIu64 " is %s%s", position,
            reader_has_failed(through) ? "unreadable: " : "damaged", through->error.text);
  reader_reset(through);
  return -1;
}

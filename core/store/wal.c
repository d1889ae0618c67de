/* Integers are little-endian. The file is a header and then records without gaps.
 *
 *   header, 16 bytes
 *     0  8  "HEARSAY" and byte 0x0a
 *     8  4  version of the format: 3
 *    12  4  CRC32C of bytes 0 to 11
 *
 *   record of k bytes of key and v bytes of value, 32 + k + v bytes
 *     0  4  CRC32C of the record's position in the file (8 bytes) and of its bytes from 4 on
 *     4  4  its length
 *     8  8  how many bytes of the file were on the disk for sure when it was written
 *    16  8  offset
 *    24  4  k
 *    28  4  type: 1 an entry, 2 a committed offset, 3 a start offset
 *    32  k  key, and then the value
 *
 * A record is valid if and only if it lies in the file as a whole and its checksum is right.
 *
 * A crash keeps the synced bytes and any part of later writes. So an invalid record is either a
 * torn tail, which we cut off, or corruption, which we report. It is corruption if a later valid
 * record says that it had been synced. A corrupt last record looks like a torn tail. */
#include "store/wal.h"

#include "base/crc32c.h"

#include <stddef.h>
#include <string.h>

enum { HEADER_BYTES = 16, RECORD_BYTES = 32, VERSION = 3, KEPT_BYTES = 64 << 10 };

static const char header[] = "HEARSAY\n\3\0\0\0\x68\xd1\xbb\x0d"; /* ends with its checksum */

static void put(char *at, uint64_t value, int bytes)
{
  for (int i = 0; i < bytes; i++)
    at[i] = (char)(value >> 8 * i);
}

static uint64_t get(const char *at, int bytes)
{
  uint64_t value = 0;
  for (int i = 0; i < bytes; i++)
    value |= (uint64_t)(unsigned char)at[i] << 8 * i;
  return value;
}

/* --- reading -------------------------------------------------------------------- */

static uint32_t checksum(const char *record, size_t length, uint64_t position)
{
  char text[8];
  put(text, position, 8);
  return crc32c(crc32c(0, text, sizeof text), record + 4, length - 4);
}

/* Reads the record at a position. Returns its length, or 0 when it is not valid. */
static size_t parse(struct slice data, size_t position, struct log_record *r, uint64_t *synced)
{
  const char *at = data.data + position;
  size_t left = data.length - position;
  if (left < RECORD_BYTES)
    return 0;
  size_t length = (size_t)get(at + 4, 4), key = (size_t)get(at + 24, 4);
  enum log_kind kind = (enum log_kind)get(at + 28, 4);
  if (length > left || length < RECORD_BYTES || key > length - RECORD_BYTES || kind > LOG_START ||
      checksum(at, length, position) != get(at, 4))
    return 0;
  *synced = get(at + 8, 8);
  *r = (struct log_record){.kind = kind,
                           .offset = (int64_t)get(at + 16, 8),
                           .key = {at + RECORD_BYTES, key},
                           .value = {at + RECORD_BYTES + key, length - RECORD_BYTES - key}};
  return length;
}

/* Finds a later record that proves that `position` had been synced. Returns its position, or 0. */
static size_t find_witness(struct slice data, size_t position)
{
  struct log_record r;
  uint64_t synced;
  for (size_t at = position + 1; at + RECORD_BYTES <= data.length; at++)
    if (parse(data, at, &r, &synced) > 0 && synced > position)
      return at;
  return 0;
}

/* Whether the file is empty, or has only a torn header, with bytes missing or zero. */
static int is_new(struct slice data)
{
  if (data.length > HEADER_BYTES)
    return 0;
  for (size_t i = 0; i < data.length; i++)
    if (data.data[i] != header[i] && data.data[i] != '\0')
      return 0;
  return data.length < HEADER_BYTES || memcmp(data.data, header, HEADER_BYTES) != 0;
}

static int check_header(struct slice data, struct error *e)
{
  if (data.length < HEADER_BYTES || memcmp(data.data, header, 8) != 0)
    return error_set(e, "it is not a log");
  uint64_t version = get(data.data + 8, 4);
  if (version != VERSION)
    return error_set(e, "its format is version %llu, and this program knows version %d",
                     (unsigned long long)version, VERSION);
  return memcmp(data.data, header, HEADER_BYTES) == 0 ? 0 : error_set(e, "its header is damaged");
}

/* Resets the file to a header. The caller must sync it. */
static int write_header(struct wal_file *f, struct error *e)
{
  if (f->file->vtable->truncate(f->file, 0, e) != 0 ||
      f->file->vtable->append(f->file, (struct slice){header, HEADER_BYTES}, e) != 0)
    return -1;
  f->bytes = HEADER_BYTES;
  return 0;
}

static int read_records(struct wal *w, struct slice data,
                        int (*take)(void *ctx, const struct log_record *r, struct error *e),
                        uint64_t *cut_bytes, struct error *e)
{
  struct log_record r;
  uint64_t synced;
  size_t position = HEADER_BYTES, length;
  for (; (length = parse(data, position, &r, &synced)) > 0;
       position += length, w->current.records++)
    if (take(w->ctx, &r, e) != 0)
      return -1;
  if (position < data.length) {
    size_t witness = find_witness(data, position);
    if (witness > 0)
      return error_set(e,
                       "the record at byte %zu is damaged; the one at byte %zu was written when it "
                       "was on the disk",
                       position, witness);
    if (w->current.file->vtable->truncate(w->current.file, position, e) != 0)
      return -1;
  }
  *cut_bytes = data.length - position;
  w->last = w->current.records; /* they may only be in the page cache, so not durable */
  w->current.bytes = position;
  return 0;
}

/* --- writing ---------------------------------------------------------------------- */

static void close_file(struct wal_file *f)
{
  if (f->file != NULL)
    f->file->vtable->close(f->file);
  bytes_free(&f->pending);
  *f = (struct wal_file){0};
}

/* Abandons the rewrite, and frees its disk space. Returns -1. */
static int drop_next(struct wal *w, const char *why)
{
  error_set(&w->given_up, "%s", why);
  if (w->next.file != NULL)
    (void)w->next.file->vtable->truncate(w->next.file, 0, NULL);
  close_file(&w->next);
  return -1;
}

void wal_close(struct wal *w)
{
  close_file(&w->next);
  close_file(&w->current);
}

static int add_record(struct wal_file *f, const struct log_record *r)
{
  size_t length = RECORD_BYTES + r->key.length + r->value.length;
  if (length > UINT32_MAX || bytes_reserve(&f->pending, length) != 0)
    return -1;
  uint64_t position = f->bytes + f->pending.length;
  char *at = f->pending.data + f->pending.length;
  put(at + 4, length, 4);
  put(at + 8, f->synced, 8);
  put(at + 16, (uint64_t)r->offset, 8);
  put(at + 24, r->key.length, 4);
  put(at + 28, (uint64_t)r->kind, 4);
  f->pending.length += RECORD_BYTES;
  (void)bytes_append_slice(&f->pending, r->key); /* there is room */
  (void)bytes_append_slice(&f->pending, r->value);
  put(at, checksum(at, length, position), 4);
  f->records++;
  return 0;
}

/* Hands pending records to the file. */
static int write_pending(struct wal_file *f, struct error *e)
{
  if (f->pending.length == 0)
    return 0;
  if (f->file->vtable->append(f->file, bytes_slice(&f->pending), e) != 0)
    return -1;
  f->bytes += f->pending.length;
  f->pending.length = 0;
  bytes_trim(&f->pending, KEPT_BYTES);
  return 0;
}

void wal_write(struct wal *w, const struct log_record *r)
{
  int is_kept = add_record(&w->current, r) == 0;
  w->refusal.text[0] = '\0';
  w->last++;
  (void)write_pending(&w->current, &w->refusal);
  if (w->next.file != NULL) {
    is_kept &= add_record(&w->next, r) == 0;
    (void)write_pending(&w->next, NULL); /* the next write retries */
  }
  if (!is_kept)
    error_set(&w->failure, "out of memory: a record of the log is lost");
}

/* --- syncs -------------------------------------------------------------------------- */

static int begin(struct wal *w, struct wal_file *f, enum wal_state state, struct error *e)
{
  if (write_pending(f, e) != 0)
    return -1;
  w->target = w->last;
  w->target_bytes = f->bytes;
  if (f->file->vtable->sync(f->file, &w->request, e) != 0)
    return -1;
  w->state = state;
  return 0;
}

int wal_sync(struct wal *w, struct error *e)
{
  if (w->failure.text[0] != '\0')
    return error_set(e, "%s", w->failure.text);
  if (w->state != WAL_IDLE || w->durable == w->last)
    return 0;
  return begin(w, &w->current, WAL_SYNCS, e);
}

/* Renames the new file once it is synced, and starts to sync the rename. */
static void give_name(struct wal *w, const char *why)
{
  struct error e;
  if (why != NULL || write_pending(&w->next, &e) != 0 ||
      w->next.file->vtable->rename(w->next.file, w->name, &e) != 0) {
    (void)drop_next(w, why != NULL ? why : e.text);
    return;
  }
  w->next.synced = w->target_bytes;
  if (begin(w, &w->next, WAL_RENAMES, &e) != 0)
    w->failure = e; /* either file may have the name after a crash */
}

static void sync_done(struct file_sync *self, const char *why)
{
  struct wal *w = (struct wal *)((char *)self - offsetof(struct wal, request));
  enum wal_state was = w->state;
  w->state = WAL_IDLE;
  if (was == WAL_REWRITES) {
    give_name(w, why);
  } else if (why != NULL) {
    error_set(&w->failure, "%s", why);
  } else {
    if (was == WAL_RENAMES) {
      close_file(&w->current);
      w->current = w->next;
      w->next = (struct wal_file){0};
    }
    w->durable = w->target;
    w->current.synced = w->target_bytes;
  }
  if (w->state == WAL_IDLE)
    w->changed(w->ctx);
}

/* --- rewriting ------------------------------------------------------------------------ */

int wal_begin_rewrite(struct wal *w, struct file *file)
{
  struct error e;
  w->next = (struct wal_file){.file = file};
  return write_header(&w->next, &e) == 0 ? 0 : drop_next(w, e.text);
}

int wal_copy(void *wal, const struct log_record *r)
{
  enum { PIECE_BYTES = 1 << 20 };
  struct wal *w = wal;
  struct error e;
  if (add_record(&w->next, r) != 0)
    return drop_next(w, "out of memory");
  int is_due = w->next.pending.length >= PIECE_BYTES;
  return is_due && write_pending(&w->next, &e) != 0 ? drop_next(w, e.text) : 0;
}

int wal_end_rewrite(struct wal *w, struct slice name)
{
  struct error e;
  w->name = name;
  w->given_up.text[0] = '\0';
  return begin(w, &w->next, WAL_REWRITES, &e) == 0 ? 0 : drop_next(w, e.text);
}

/* --- opening ---------------------------------------------------------------------------- */

int wal_open(struct wal *w, struct file *file,
             int (*take)(void *ctx, const struct log_record *r, struct error *e),
             void (*changed)(void *ctx), void *ctx, uint64_t *cut_bytes, struct error *e)
{
  struct bytes content = {0};
  *w =
    (struct wal){.current.file = file, .request.done = sync_done, .changed = changed, .ctx = ctx};
  *cut_bytes = 0;
  int result = file->vtable->read(file, &content, e);
  if (result == 0 && is_new(bytes_slice(&content)))
    result = write_header(&w->current, e) == 0 ? file->vtable->flush(file, e) : -1;
  else if (result == 0)
    result = check_header(bytes_slice(&content), e) == 0
               ? read_records(w, bytes_slice(&content), take, cut_bytes, e)
               : -1;
  bytes_free(&content);
  if (result != 0)
    wal_close(w);
  return result;
}

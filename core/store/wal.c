#include "store/wal.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stddef.h>

/* --- the store of the log ------------------------------------------------------------ */

static int reserve(struct log_store *self, size_t bytes)
{
  struct wal *w = (struct wal *)self;
  uint32_t record_bytes;
  if (ckd_add(&record_bytes, bytes, (size_t)WAL_RECORD_BYTES))
    return -1;
  return bytes_reserve(&w->current.tail, record_bytes);
}

void wal_hold(struct wal *w)
{
  w->holds_writes = true;
}

void wal_release(struct wal *w)
{
  w->holds_writes = false;
  w->refusal.text[0] = '\0';
  (void)wal_file_write(&w->current, &w->refusal);
}

static void write_change(struct log_store *self, const struct log_record *r, struct place *place)
{
  struct wal *w = (struct wal *)self;
  if (place != nullptr)
    place_set_position(place, w->side, wal_file_end(&w->current));
  (void)wal_file_add(&w->current, r, nullptr); /* there is room */
  w->last++;
  if (!w->holds_writes)
    wal_release(w);
}

/* The bytes to read at once: those of the first place, and of the next ones while they are near. */
static size_t span_of(const struct wal *w, size_t head, const struct place *places, size_t count)
{
  /* Copying so many bytes costs about as much as another read. */
  const uint64_t near_bytes = w->current.file->vtable->prefetch != nullptr ? 64 : 2048;
  const uint64_t begin = place_position(places, w->side);
  uint64_t end = begin + head + places->value_bytes;
  for (size_t i = 1; i < count; i++) {
    const uint64_t at = place_position(&places[i], w->side);
    const uint64_t further = at + head + places[i].value_bytes;
    if (at < end || at > end + near_bytes || further - begin > READER_WINDOW_BYTES)
      break;
    end = further;
  }
  return (size_t)(end - begin);
}

/* The entries of a key lie far apart, so neither processor nor disk can guess the next ones. */
static void prefetch(const struct wal *w, size_t head, const struct place *places, size_t count)
{
  enum { AHEAD = 4 };
  struct file *file = w->current.file;
  const struct place *later = &places[count > AHEAD ? AHEAD : count - 1];
  if (file->vtable->prefetch != nullptr)
    file->vtable->prefetch(file, place_position(later, w->side), head + later->value_bytes);
}

static int read_value(struct log_store *self, struct slice key, const struct place *places,
                      size_t count, struct slice *value)
{
  struct wal *w = (struct wal *)self;
  struct wal_record r;
  const uint64_t position = place_position(places, w->side);
  const size_t head = wal_record_bytes(w->current.version) + key.length;
  const size_t length = head + places->value_bytes;
  if (position < w->current.tail_at) {
    if (!reader_has(&w->reader, position, length)) {
      prefetch(w, head, places, count);
      w->reader.ahead_bytes = span_of(w, head, places, count);
    }
    w->reader.file = w->current.file;
    w->reader.end = w->current.bytes;
    const char *record = reader_get(&w->reader, position, length);
    if (record != nullptr && w->current.version == WAL_VERSION &&
        wal_is_entry(record, length, position, key, places->offset)) {
      *value = (struct slice){record + head, places->value_bytes};
      return 0;
    }
  }
  /* It is in memory, has an older format, or is damaged. */
  if (wal_file_get(&w->current, &w->reader, position, &r, &w->unreadable) != 0)
    return -1;
  *value = r.change.value;
  if (r.change.offset == places->offset && value->length == places->value_bytes &&
      slice_equal(r.change.key, key))
    return 0;
  reader_reset(&w->reader);
  return error_set(&w->unreadable, "the record at byte %" PRIu64 " was replaced", position);
}

/* --- syncs -------------------------------------------------------------------------- */

int wal_verify(struct wal *w, struct error *e)
{
  struct file *file = w->current.file;
  struct error why;
  if (file == nullptr || file->vtable->verify == nullptr)
    return 0;
  const int result = file->vtable->verify(file, &why);
  if (result < 0)
    w->failure = why;
  if (result != 0)
    error_set(e, "%s", why.text);
  return result;
}

int wal_sync(struct wal *w, struct error *e)
{
  struct wal_file *f = &w->current;
  if (w->failure.text[0] != '\0')
    return error_set(e, "%s", w->failure.text);
  if (w->is_syncing || w->state == WAL_SWITCHES ||
      (w->durable == w->last && w->state != WAL_RENAMES))
    return 0;
  if (wal_file_write(f, e) != 0 || wal_file_note(f, w->synced_bytes, e) != 0 ||
      f->file->vtable->sync(f->file, &w->request, e) != 0)
    return -1;
  w->target = w->last;
  w->target_bytes = f->bytes;
  w->is_syncing = 1;
  return 0;
}

int wal_sync_now(struct wal *w, struct error *e)
{
  if (w->failure.text[0] != '\0')
    return error_set(e, "%s", w->failure.text);
  if (wal_file_write(&w->current, e) != 0 || wal_flush(w, e) != 0)
    return -1;
  w->durable = w->last;
  return 0;
}

/* Changes count as durable only once the header says so. If that write fails, the next wal_sync
 * repeats it and reports the error. */
static void sync_done(struct file_sync *self, const char *why)
{
  struct wal *w = (struct wal *)((char *)self - offsetof(struct wal, request));
  w->is_syncing = 0;
  if (w->state == WAL_RENAMES)
    w->state = WAL_IDLE;
  if (why != nullptr) {
    error_set(&w->failure, "%s", why);
  } else {
    w->synced_bytes = w->target_bytes;
    if (wal_file_note(&w->current, w->synced_bytes, nullptr) == 0)
      w->durable = w->target;
  }
  w->changed(w->ctx);
}

/* --- opening and closing ---------------------------------------------------------------- */

void wal_init(struct wal *w, struct log *log, struct slice name, size_t max_bytes,
              void (*changed)(void *ctx), void *ctx)
{
  *w = (struct wal){.store = {reserve, write_change, read_value, max_bytes},
                    .log = log,
                    .name = name,
                    .rewrite.max_step_bytes = 1 << 20,
                    .request.done = sync_done,
                    .changed = changed,
                    .ctx = ctx};
  log_use_store(log, &w->store);
}

void wal_abandon(struct wal *w)
{
  const struct wal_file *f = &w->current;
  struct error ignored;
  if (f->obstacle.text[0] == '\0' && f->noted < f->bytes)
    (void)f->file->vtable->truncate(f->file, f->noted, &ignored);
}

void wal_close(struct wal *w)
{
  wal_file_close(&w->rewrite.next);
  wal_file_close(&w->current);
  reader_reset(&w->reader);
}

size_t wal_bytes(const struct wal *w)
{
  const size_t tail_bytes = w->holds_writes ? 0 : w->current.tail.capacity;
  return tail_bytes + w->rewrite.next.tail.capacity + w->reader.window.capacity;
}

uint64_t wal_live_bytes(const struct wal *w)
{
  const struct log_live live = log_live(w->log);
  return WAL_HEADER_BYTES + live.records * WAL_RECORD_BYTES + live.bytes;
}

uint64_t wal_key_bytes(const struct wal *w, struct slice key)
{
  const struct log_live live = log_live_entries(w->log, key);
  return live.records * WAL_RECORD_BYTES + live.bytes;
}

/* Applies a record that is at `position` of the current file. */
static int restore(struct wal *w, const struct log_record *r, uint64_t position, struct error *e)
{
  const uint64_t number = w->current.records + 1;
  struct place *place;
  if (r->offset < 0 || r->offset > LOG_OFFSET_MAX)
    return error_set(e, "record %" PRIu64 " has an offset that no log has", number);
  const int64_t result = log_restore(w->log, r, &place);
  if (result == LOG_CONFLICT)
    return error_set(e, "record %" PRIu64 " gives offset %" PRId64 " a second value", number,
                     r->offset);
  if (result < 0)
    return error_set(e, "%s", result == LOG_UNREADABLE ? w->unreadable.text : "out of memory");
  if (place != nullptr)
    place_set_position(place, w->side, position);
  if (log_bytes(w->log) > w->store.max_bytes)
    return error_set(
      e, "its index takes over %zu bytes of memory (the hard limit, twice --max-memory)",
      w->store.max_bytes);
  return 0;
}

struct loading {
  struct wal *wal;
  const struct wal_found *found;
};

static void follow(struct wal_file *f, const struct wal_found *found)
{
  f->version = found->version;
  f->bytes = f->tail_at = found->end;
  f->records = found->records;
  f->noted = found->synced;
  f->spare_slot = found->spare_slot;
}

static int take(void *ctx, const struct log_record *r, struct error *e)
{
  const struct loading *l = ctx;
  follow(&l->wal->current, l->found); /* the log may read an earlier record, to compare it */
  return restore(l->wal, r, l->found->end, e);
}

int wal_load(struct wal *w, struct file *file, struct wal_found *found, struct error *e)
{
  w->current = (struct wal_file){.file = file};
  const int result = wal_read(file, take, &(struct loading){w, found}, found, e);
  follow(&w->current, found);
  return result;
}

int wal_flush(struct wal *w, struct error *e)
{
  struct wal_file *f = &w->current;
  if (f->file->vtable->flush(f->file, &w->failure) != 0)
    return error_set(e, "%s", w->failure.text);
  if (f->version == WAL_VERSION)
    (void)wal_file_note(f, f->bytes, nullptr); /* on a full disk, the next sync does it */
  return 0;
}

int wal_cut_tail(struct wal *w, struct error *e)
{
  struct wal_file *f = &w->current;
  if (f->file->vtable->truncate(f->file, f->bytes, e) != 0)
    return -1;
  f->obstacle.text[0] = '\0';
  (void)wal_file_write(f, nullptr); /* the next write retries */
  return 0;
}

int wal_import(void *wal, const struct log_record *r, struct error *e)
{
  struct wal *w = wal;
  struct wal_file *f = &w->current;
  if (restore(w, r, wal_file_end(f), e) != 0 || wal_file_add(f, r, e) != 0)
    return -1;
  return wal_file_end(f) - f->bytes < READER_WINDOW_BYTES ? 0 : wal_file_write(f, e);
}

int wal_publish(struct wal *w, struct error *e)
{
  struct wal_file *f = &w->current;
  if (wal_file_write(f, e) != 0 || wal_file_note(f, f->bytes, e) != 0 || wal_flush(w, e) != 0 ||
      f->file->vtable->rename(f->file, w->name, e) != 0)
    return -1;
  return wal_flush(w, e);
}

#include "store/wal.h"

#include <stddef.h>

enum { KEPT_BYTES = 64 << 10 };

/* --- writing ---------------------------------------------------------------------- */

/* Resets the file to a header. The caller must sync it. */
static int write_header(struct wal_file *f, struct error *e)
{
  if (f->file->vtable->truncate(f->file, 0, e) != 0 ||
      f->file->vtable->append(f->file, wal_header(), e) != 0)
    return -1;
  f->bytes = WAL_HEADER_BYTES;
  return 0;
}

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

/* Adds a record, or a sync mark if `r` is NULL. It says that so many bytes are durable. */
static int add_record(struct wal_file *f, const struct log_record *r, uint64_t synced)
{
  if (wal_encode(&f->pending, r, f->bytes + f->pending.length, synced) != 0)
    return -1;
  f->records += r != NULL;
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

/* Writes a sync mark. On a full disk it waits in memory. Without memory, the next record has to do
 * as a witness. */
static void mark(struct wal_file *f)
{
  (void)add_record(f, NULL, f->synced);
  (void)write_pending(f, NULL);
}

void wal_write(struct wal *w, const struct log_record *r)
{
  int is_kept = add_record(&w->current, r, w->current.synced) == 0;
  w->refusal.text[0] = '\0';
  w->last++;
  (void)write_pending(&w->current, &w->refusal);
  if (w->next.file != NULL) {
    is_kept &= add_record(&w->next, r, w->next.synced) == 0;
    (void)write_pending(&w->next, NULL); /* the next write retries */
  }
  if (!is_kept)
    error_set(&w->failure, "out of memory: a record of the log is lost");
}

/* --- syncs -------------------------------------------------------------------------- */

static void set_synced(struct wal_file *f, uint64_t bytes)
{
  f->synced = bytes;
  f->file->vtable->note_synced(f->file, bytes);
}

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
  if (why == NULL)
    set_synced(&w->next, w->target_bytes); /* before the file has the log's name */
  if (why != NULL || write_pending(&w->next, &e) != 0 ||
      w->next.file->vtable->rename(w->next.file, w->name, &e) != 0) {
    (void)drop_next(w, why != NULL ? why : e.text);
    return;
  }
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
    set_synced(&w->current, w->target_bytes);
    mark(&w->current);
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

/* The file only counts once it is synced. So a copy says that the record behind it is durable, and
 * a mark ends the copies. */
int wal_copy(void *wal, const struct log_record *r)
{
  enum { PIECE_BYTES = 1 << 20 };
  struct wal *w = wal;
  struct error e;
  uint64_t end =
    w->next.bytes + w->next.pending.length + WAL_RECORD_BYTES + r->key.length + r->value.length;
  if (add_record(&w->next, r, end + 1) != 0)
    return drop_next(w, "out of memory");
  int is_due = w->next.pending.length >= PIECE_BYTES;
  return is_due && write_pending(&w->next, &e) != 0 ? drop_next(w, e.text) : 0;
}

static int end_copies(struct wal *w)
{
  struct error e;
  if (add_record(&w->next, NULL, w->next.bytes + w->next.pending.length) != 0)
    return drop_next(w, "out of memory");
  return write_pending(&w->next, &e) == 0 ? 0 : drop_next(w, e.text);
}

int wal_end_rewrite(struct wal *w, struct slice name)
{
  struct error e;
  w->name = name;
  w->given_up.text[0] = '\0';
  if (end_copies(w) != 0)
    return -1;
  return begin(w, &w->next, WAL_REWRITES, &e) == 0 ? 0 : drop_next(w, e.text);
}

/* --- opening ---------------------------------------------------------------------------- */

void wal_init(struct wal *w, void (*changed)(void *ctx), void *ctx)
{
  *w = (struct wal){.request.done = sync_done, .changed = changed, .ctx = ctx};
}

/* Syncs and waits. Records that were read back may only be in the page cache. */
static int flush(struct wal *w, struct error *e)
{
  if (w->current.file->vtable->flush(w->current.file, e) != 0)
    return -1;
  set_synced(&w->current, w->current.bytes);
  w->last = w->durable = w->current.records;
  return 0;
}

int wal_open(struct wal *w, struct file *file, const struct wal_found *found, struct error *e)
{
  w->current = (struct wal_file){.file = file, .bytes = found->end, .records = found->records};
  int result = found->version == 0 ? write_header(&w->current, e)
                                   : file->vtable->truncate(file, found->end, e);
  if (result != 0 || flush(w, e) != 0)
    return -1;
  if (found->records > 0 && !found->is_marked)
    mark(&w->current);
  return 0;
}

int wal_create(struct wal *w, struct file *file, const struct log *log, struct error *e)
{
  if (wal_begin_rewrite(w, file) != 0 || log_each(log, wal_copy, w) != 0 || end_copies(w) != 0)
    return error_set(e, "%s", w->given_up.text);
  w->current = w->next;
  w->next = (struct wal_file){0};
  return flush(w, e);
}

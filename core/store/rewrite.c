#include "store/rewrite.h"

#include <stddef.h>

/* The first step runs inside a handler, so it copies little. Each later step copies twice as much
 * as the step before, up to `max_step_bytes`. */
enum { FIRST_STEP_BYTES = 32 << 10, WRITE_BYTES = 48 << 10 };

enum selection { NEEDED_RECORDS, ALL_RECORDS };

void rewrite_cancel(struct wal *w)
{
  wal_file_close(&w->rewrite.next);
  w->state = WAL_IDLE;
}

/* Abandons the rewrite, and frees its disk space. Returns -1. */
static int give_up(struct wal *w, const char *why)
{
  struct file *file = w->rewrite.next.file;
  error_set(&w->given_up, "%s", why);
  if (file != nullptr)
    (void)file->vtable->truncate(file, 0, nullptr);
  rewrite_cancel(w);
  return -1;
}

static int copy_record(struct wal *w, const struct log_record *r, enum selection selection,
                       struct error *e)
{
  struct wal_file *next = &w->rewrite.next;
  struct place *place;
  if (!log_needs(w->log, r, &place) && selection == NEEDED_RECORDS)
    return 0;
  if (place != nullptr)
    place_set_position(place, !w->side, wal_file_end(next));
  if (wal_file_add(next, r, e) != 0)
    return -1;
  return wal_file_end(next) - next->bytes < WRITE_BYTES ? 0 : wal_file_write(next, e);
}

static bool has_copied_all(const struct wal *w)
{
  return w->rewrite.copied >= wal_file_end(&w->current);
}

/* Copies the remaining records that begin before position `end` of the current file to the new
 * file. */
static int copy(struct wal *w, uint64_t end, enum selection selection, struct error *e)
{
  struct reader from = reader_of(w->current.file);
  struct wal_record r;
  struct error why;
  int result = 0;
  while (result == 0 && w->rewrite.copied < end && !has_copied_all(w)) {
    if (wal_file_get(&w->current, &from, w->rewrite.copied, &r, &why) != 0) {
      result = error_set(e, "%.*s: %s", (int)w->name.length, w->name.data, why.text);
    } else {
      w->rewrite.copied += r.length;
      result = r.is_mark ? 0 : copy_record(w, &r.change, selection, e);
    }
  }
  reader_reset(&from);
  return result == 0 ? wal_file_write(&w->rewrite.next, e) : -1;
}

/* Writes the new file's length into its header as the synced length. That is safe before the sync,
 * since the file replaces the log only after it has been synced. */
static int seal(struct wal *w, struct error *e)
{
  return wal_file_note(&w->rewrite.next, w->rewrite.next.bytes, e);
}

/* Replaces the current file with the new file, which has been synced. First it copies all changes
 * made since that sync began. That includes obsolete changes, since a crash may lose the later
 * change that made them obsolete. */
static int replace(struct wal *w, struct error *e)
{
  struct file *file = w->rewrite.next.file;
  if (copy(w, UINT64_MAX, ALL_RECORDS, e) != 0 ||
      (!w->current.file->is_deleted && wal_verify(w, e) != 0) ||
      file->vtable->rename(file, w->name, e) != 0)
    return -1;
  wal_file_close(&w->current);
  reader_reset(&w->reader);
  w->current = w->rewrite.next;
  w->rewrite.next = (struct wal_file){};
  w->rewrite.first_end = wal_file_end(&w->current);
  w->side = !w->side;
  w->is_syncing = 0;
  w->synced_bytes = w->current.noted;
  return 0;
}

/* Copies one piece of the log, and starts a sync of the new file. Besides its own piece, a step
 * copies PACE times as much as the log has grown since the last step. So the log grows by at most
 * about a third before the rewrite has caught up. */
static int step(struct wal *w, struct error *e)
{
  enum { PACE = 4 };
  struct rewrite *r = &w->rewrite;
  const uint64_t grown = wal_file_end(&w->current) - r->seen_end;
  const size_t bytes = r->step_bytes < r->max_step_bytes ? r->step_bytes : r->max_step_bytes;
  r->seen_end += grown;
  r->step_bytes = 2 * bytes;
  if (copy(w, r->copied + bytes + PACE * grown, NEEDED_RECORDS, e) != 0)
    return -1;
  w->state = has_copied_all(w) ? WAL_SWITCHES : WAL_COPIES;
  if (w->state == WAL_SWITCHES && seal(w, e) != 0)
    return -1;
  return r->next.file->vtable->sync(r->next.file, &r->request, e);
}

static int finish(struct wal *w, struct error *e)
{
  if (replace(w, e) != 0)
    return -1;
  w->state = WAL_RENAMES;
  return wal_sync(w, e);
}

static void step_done(struct file_sync *self, const char *why)
{
  struct wal *w = (struct wal *)((char *)self - offsetof(struct wal, rewrite.request));
  struct error e;
  if (w->failure.text[0] != '\0')
    why = w->failure.text;
  if (why == nullptr && (w->state == WAL_COPIES ? step(w, &e) : finish(w, &e)) == 0)
    return;
  (void)give_up(w, why != nullptr ? why : e.text);
  w->changed(w->ctx);
}

static int prepare(struct wal *w, struct file *file, struct error *e)
{
  struct rewrite *r = &w->rewrite;
  w->given_up.text[0] = '\0';
  r->request.done = step_done;
  r->copied = wal_header_bytes(w->current.version);
  r->first_end = r->seen_end = wal_file_end(&w->current);
  r->step_bytes = FIRST_STEP_BYTES;
  return wal_file_create(&r->next, file, e);
}

int rewrite_begin(struct wal *w, struct file *file)
{
  struct error e;
  return prepare(w, file, &e) == 0 && step(w, &e) == 0 ? 0 : give_up(w, e.text);
}

int rewrite_now(struct wal *w, struct file *file)
{
  struct error e;
  if (prepare(w, file, &e) != 0 || copy(w, UINT64_MAX, NEEDED_RECORDS, &e) != 0 ||
      seal(w, &e) != 0 || file->vtable->flush(file, &e) != 0 || replace(w, &e) != 0 ||
      wal_flush(w, &e) != 0)
    return give_up(w, e.text);
  w->durable = w->last;
  return 0;
}

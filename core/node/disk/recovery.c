#include "node/disk/recovery.h"

#include "store/rewrite.h"
#include "store/segments.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_BYTES = 256, END_BYTES = 32 };

struct recovery {
  struct node *node;
  struct slice name;
  struct wal *wal;
  struct recovered *found;
  struct wal_found loaded;
  char end[END_BYTES]; /* the suffix of the file that an error is about */

  /* The files that find_files has found. */
  bool has_main, has_new, has_retire, has_salvage;
  uint64_t last_cut, last_damaged;
  uint64_t *segments; /* the numbers of the segment files, ascending */
  size_t segment_count;
};

/* --- files ---------------------------------------------------------------------- */

static struct slice join(char room[NAME_BYTES], struct slice name, const char *end)
{
  (void)snprintf(room, NAME_BYTES, "%.*s%s", (int)name.length, name.data, end);
  return slice_of(room);
}

static const char *numbered(char end[END_BYTES], const char *word, uint64_t number)
{
  (void)snprintf(end, END_BYTES, "+%s%llu", word, (unsigned long long)number);
  return end;
}

struct file *recovery_file(struct node *n, struct slice name, const char *end, struct error *e)
{
  char room[NAME_BYTES];
  return n->platform.vtable->open(n->platform.ctx, bytes_slice(&n->id), join(room, name, end), e);
}

int recovery_list_files(const struct node *n, struct bytes *names)
{
  const struct platform *p = &n->platform;
  struct error ignored;
  if (p->vtable->list == nullptr)
    return 0;
  return p->vtable->list(p->ctx, bytes_slice(&n->id), names, &ignored);
}

bool recovery_has_file(const struct node *n, struct slice name)
{
  struct bytes names = {};
  bool is_found = false;
  if (recovery_list_files(n, &names) == 0)
    for (size_t at = 0; at < names.length && !is_found; at += strlen(names.data + at) + 1)
      is_found = slice_equal(slice_of(names.data + at), name);
  bytes_free(&names);
  return is_found;
}

struct peek {
  struct bytes *key;
  bool has_key;
};

static int take_first(void *ctx, const struct log_record *r, struct error *e)
{
  struct peek *p = ctx;
  p->has_key = bytes_append_slice(p->key, r->key) == 0;
  return error_set(e, "one record is enough");
}

bool recovery_first_key(struct node *n, struct slice name, struct bytes *key)
{
  const struct platform *p = &n->platform;
  struct error ignored;
  struct wal_found found;
  struct peek peek = {.key = key};
  struct file *f = p->vtable->open_to_read(p->ctx, bytes_slice(&n->id), name, &ignored);
  if (f == nullptr)
    return false;
  (void)wal_read(f, take_first, &peek, &found, &ignored);
  f->vtable->close(f);
  return peek.has_key;
}

/* Removes a file. A leftover file does no harm, so a failure is only logged. */
static int remove_file(struct recovery *r, const char *end)
{
  char room[NAME_BYTES];
  struct error e;
  const struct platform *p = &r->node->platform;
  int result = p->vtable->remove(p->ctx, bytes_slice(&r->node->id), join(room, r->name, end), &e);
  if (result != 0)
    node_logf(r->node, "%s", e.text);
  return result;
}

/* Syncs and closes a new file. Removes it if `result` says that writing it has failed, or if the
 * sync fails. Returns 0 or -1. */
static int end_file(struct recovery *r, const char *end, struct file *f, int result,
                    struct error *e)
{
  if (result == 0)
    result = f->vtable->flush(f, e);
  f->vtable->close(f);
  if (result != 0)
    (void)remove_file(r, end);
  return result;
}

/* Writes a file, durably. Returns 0, or -1 with `e` filled. */
static int write_file(struct recovery *r, const char *end, struct slice content, struct error *e)
{
  struct file *f = recovery_file(r->node, r->name, end, e);
  return f == nullptr ? -1 : end_file(r, end, f, f->vtable->append(f, content, e), e);
}

/* Returns the number that follows `word` in a file's suffix, or 0 if the suffix has another
 * form. */
static uint64_t number_in(const char *end, const char *word)
{
  enum { MOST_DIGITS = 18 };
  if (strncmp(end, word, strlen(word)) != 0)
    return 0;
  const char *text = end + strlen(word);
  size_t digits = strspn(text, "0123456789");
  return digits > MOST_DIGITS || text[digits] != '\0' || text[0] == '0'
           ? 0
           : strtoull(text, nullptr, 10);
}

static int by_number(const void *left, const void *right)
{
  uint64_t a = *(const uint64_t *)left, b = *(const uint64_t *)right;
  return (a > b) - (a < b);
}

static void note_file(struct recovery *r, const char *end)
{
  r->has_main |= end[0] == '\0';
  r->has_new |= strcmp(end, "+new") == 0;
  r->has_retire |= strcmp(end, "+retire") == 0;
  if (number_in(end, "+cut") > r->last_cut)
    r->last_cut = number_in(end, "+cut");
  r->has_salvage |= strcmp(end, "+salvage") == 0;
  if (number_in(end, "+damaged") > r->last_damaged)
    r->last_damaged = number_in(end, "+damaged");
  if (number_in(end, "+") > 0)
    r->segments[r->segment_count++] = number_in(end, "+");
}

static int find_files(struct recovery *r, struct error *e)
{
  const struct platform *p = &r->node->platform;
  struct bytes names = {};
  int result = p->vtable->list(p->ctx, bytes_slice(&r->node->id), &names, e);
  if (result == 0) {
    free(r->segments);
    r->segment_count = 0;
    r->segments =
      calloc(names.length / 2 + 1, sizeof *r->segments); /* a name has 2 bytes or more */
  }
  if (result == 0 && r->segments == nullptr) {
    result = error_set(e, "out of memory");
  } else if (result == 0) {
    for (size_t at = 0; at < names.length; at += strlen(names.data + at) + 1)
      if (strncmp(names.data + at, r->name.data, r->name.length) == 0)
        note_file(r, names.data + at + r->name.length);
    qsort(r->segments, r->segment_count, sizeof *r->segments, by_number);
  }
  bytes_free(&names);
  return result;
}

/* --- torn tails. A tail may have been synced after all, so we save it to a file. --------- */

static void report_tail(struct recovery *r, uint64_t bytes, const char *end)
{
  r->found->cut_bytes = bytes;
  node_logf(r->node,
            "%.*s: cut off %" PRIu64 " bytes that look like a torn write; they are kept in %.*s%s",
            (int)r->name.length, r->name.data, bytes, (int)r->name.length, r->name.data, end);
}

static int copy_range(struct file *file, uint64_t at, uint64_t end, struct file *to,
                      struct error *e)
{
  struct reader from = reader_of(file);
  int result = 0;
  while (result == 0 && at < end) {
    const struct slice piece = reader_piece(&from, at, end);
    result =
      piece.length > 0 ? to->vtable->append(to, piece, e) : error_set(e, "%s", from.error.text);
    at += piece.length;
  }
  reader_reset(&from);
  return result;
}

static int keep_tail(struct recovery *r, struct error *e)
{
  char end[END_BYTES];
  const struct wal_file *log = &r->wal->current;
  const uint64_t bytes = r->found->unsaved_bytes;
  if (bytes == 0)
    return 0;
  struct file *f = recovery_file(r->node, r->name, numbered(end, "cut", r->last_cut + 1), e);
  if (f == nullptr ||
      end_file(r, end, f, copy_range(log->file, log->bytes, log->bytes + bytes, f, e), e) != 0)
    return -1;
  r->found->unsaved_bytes = 0;
  report_tail(r, bytes, end);
  return 0;
}

/* --- new files ------------------------------------------------------------------------ */

static void report_conversion(struct recovery *r, int version)
{
  node_logf(r->node, "%.*s: converted from format %d to format %d", (int)r->name.length,
            r->name.data, version, WAL_VERSION);
}

/* Rewrites the loaded records in the current format, and replaces NAME with the result. */
static int rewrite(struct recovery *r, struct error *e)
{
  struct file *f = recovery_file(r->node, r->name, "+new", e);
  if (f == nullptr)
    return -1;
  r->has_new = false;
  if (rewrite_now(r->wal, f) == 0)
    return 0;
  (void)remove_file(r, "+new");
  return error_set(e, "%s", r->wal->given_up.text);
}

static struct file *open_segment(void *ctx, uint64_t number, struct error *e)
{
  struct recovery *r = ctx;
  char end[END_BYTES];
  return recovery_file(r->node, r->name, numbered(end, "", number), e);
}

static int take(void *ctx, const struct log_record *record, struct error *e)
{
  struct recovery *r = ctx;
  r->found->records++;
  return wal_import(r->wal, record, e);
}

static int import_segments(struct recovery *r, struct file *mark, struct error *e)
{
  char end[END_BYTES];
  struct segments s = {.numbers = r->segments,
                       .count = r->segment_count,
                       .open = open_segment,
                       .take = take,
                       .ctx = r};
  int result = segments_read(&s, mark, e);
  if (result != 0 && s.number > 0)
    (void)numbered(r->end, "", s.number);
  if (result == 0 && s.cut.length > 0) {
    result = write_file(r, numbered(end, "cut", r->last_cut + 1), bytes_slice(&s.cut), e);
    if (result == 0)
      report_tail(r, s.cut.length, end);
  }
  bytes_free(&s.cut);
  if (result != 0 || write_file(r, "+retire", SLICE(""), e) != 0)
    return -1;
  r->has_retire = true;
  return 0;
}

/* Checks that no segment file has records. Call it if NAME has no header. Empty segments are
 * harmless: they belong to a log whose creation was interrupted. */
static int check_no_segments(struct recovery *r, struct error *e)
{
  for (size_t i = 0; i < r->segment_count; i++) {
    struct file *f = open_segment(r, r->segments[i], e);
    if (f == nullptr)
      return -1;
    const uint64_t length = f->vtable->length(f);
    f->vtable->close(f);
    if (length > SEGMENTS_HEADER_BYTES)
      return error_set(e, "it is missing or damaged at byte 0, and segment %" PRIu64 " has records",
                       r->segments[i]);
  }
  return 0;
}

/* Turns `f`, which is NAME+new, into the log. The log is empty if `mark` is NULL. Otherwise `mark`
 * is the main file of a log of format 2, whose records are imported. */
static int create(struct recovery *r, struct file *f, struct file *mark, struct error *e)
{
  r->has_new = false;
  if (wal_file_create(&r->wal->current, f, e) == 0 &&
      (mark != nullptr ? import_segments(r, mark, e) : check_no_segments(r, e)) == 0 &&
      wal_publish(r->wal, e) == 0)
    return 0;
  (void)remove_file(r, "+new");
  return -1;
}

/* Replaces the main file of format 2 (its "mark"), or an empty file, by a log of the current
 * format. */
static int replace_mark(struct recovery *r, struct error *e)
{
  struct file *mark = r->wal->current.file, *f = recovery_file(r->node, r->name, "+new", e);
  r->loaded.is_damaged = false; /* segments cannot be salvaged */
  if (f == nullptr)
    return -1;
  const int result = create(r, f, r->loaded.version == WAL_SEGMENTED ? mark : nullptr, e);
  mark->vtable->close(mark);
  if (result == 0)
    report_conversion(r, WAL_SEGMENTED);
  return result;
}

/* --- damaged files --------------------------------------------------------------------- */

/* Adds advice on how to salvage the file to the error `e`, if the file can be salvaged. */
static void advise(struct file *f, struct recovered *found, struct error *e)
{
  struct wal_salvage trial = {};
  if (wal_salvage(f, &trial, nullptr) != 0)
    return;
  found->damage_length = strlen(e->text);
  const char *path = f->path, *name = strrchr(path, '/') + 1;
  struct error advice;
  struct bytes text = {};
  error_set(&advice,
            "%s. Restore a backup. Or, to keep the %" PRIu64 " intact changes, lose any others, "
            "and set the damaged file aside",
            e->text, trial.records);
  int failed = bytes_append_slice(&text, slice_of(advice.text));
  failed |= bytes_format(&text, ", run: (cd -- '");
  for (const char *c = path; c < name; c++)
    failed |= *c == '\'' ? bytes_append_slice(&text, SLICE("'\\''")) : bytes_append(&text, c, 1);
  failed |= bytes_format(&text, "' && mv %s %s+salvage)", name, name);
  if (failed == 0 && text.length < sizeof e->text)
    error_set(e, "%.*s", (int)text.length, text.data);
  else
    error_set(e, "%s, add +salvage to its name", advice.text);
  bytes_free(&text);
}

static void report_drop(void *ctx, uint64_t at, uint64_t end)
{
  const struct recovery *r = ctx;
  node_logf(r->node,
            "%.*s: salvage drops bytes %" PRIu64 " to %" PRIu64 ", which are damaged or missing",
            (int)r->name.length, r->name.data, at, end - 1);
}

static void report_salvage(const struct recovery *r, const struct wal_salvage *s)
{
  const int length = (int)r->name.length;
  node_logf(r->node, "%.*s: salvaged %" PRIu64 " changes, and dropped %" PRIu64 " bytes%s", length,
            r->name.data, s->records, s->dropped_bytes,
            s->knows_end ? "" : "; the file does not say whether its end is missing");
  if (s->dropped_bytes > 0 || !s->knows_end)
    node_logf(r->node,
              "%.*s: warning: lost entries leave gaps. If a key has lost its last entries, their "
              "offsets will be given out again. Committed and start offsets may have gone back",
              length, r->name.data);
}

/* Makes NAME from the valid records of `damaged`, and closes that file. */
static int salvage(struct recovery *r, struct file *damaged, struct error *e)
{
  struct wal_salvage s = {.take = take, .drop = report_drop, .ctx = r};
  struct file *f = recovery_file(r->node, r->name, "+new", e);
  int result = -1;
  (void)snprintf(r->end, sizeof r->end, "+salvage");
  r->has_new = false;
  if (f != nullptr && wal_file_create(&r->wal->current, f, e) == 0 &&
      wal_salvage(damaged, &s, e) == 0) {
    r->found->dropped_bytes = s.dropped_bytes;
    report_salvage(r, &s); /* warn before the rename, so that a kill cannot hide the warning */
    result = wal_publish(r->wal, e);
  }
  if (f != nullptr && result != 0)
    (void)remove_file(r, "+new");
  damaged->vtable->close(damaged);
  return result;
}

static void set_damaged_aside(struct recovery *r)
{
  char room[NAME_BYTES], end[END_BYTES];
  struct error e;
  const struct slice name = join(room, r->name, numbered(end, "damaged", r->last_damaged + 1));
  struct file *f = recovery_file(r->node, r->name, "+salvage", &e);
  if (f != nullptr && f->vtable->rename(f, name, &e) == 0 && f->vtable->flush(f, &e) == 0)
    node_logf(r->node, "%.*s: the damaged file is kept as %s", (int)r->name.length, r->name.data,
              room);
  else
    node_logf(r->node, "%s", e.text);
  if (f != nullptr)
    f->vtable->close(f);
}

/* --- opening ------------------------------------------------------------------------- */

/* Removes obsolete files. Call it only once NAME is durable. */
static void clean_up(struct recovery *r)
{
  char end[END_BYTES];
  int result = 0;
  if (r->has_new || r->wal->current.file->path != nullptr) /* +new may be beside a link's target */
    (void)remove_file(r, "+new");
  if (r->has_salvage)
    set_damaged_aside(r);
  if (!r->has_retire)
    return;
  for (size_t i = 0; i < r->segment_count; i++)
    result |= remove_file(r, numbered(end, "", r->segments[i]));
  if (result == 0)
    (void)remove_file(r, "+retire");
}

/* Prepares the loaded file for appends. Returns 0; or -1, and then the file's `obstacle` says why
 * it is read-only. */
static int make_writable(struct recovery *r)
{
  struct wal_file *f = &r->wal->current;
  const int version = f->version;
  struct error e;
  if (keep_tail(r, &e) != 0 || (version == WAL_VERSION && wal_cut_tail(r->wal, &e) != 0))
    return error_set(&f->obstacle, "%.*s is read-only until its torn tail is cut off: %s",
                     (int)r->name.length, r->name.data, e.text);
  if (version == WAL_VERSION)
    return 0;
  if (rewrite(r, &e) != 0)
    return error_set(&f->obstacle, "%.*s is read-only until it is converted to format %d: %s",
                     (int)r->name.length, r->name.data, WAL_VERSION, e.text);
  report_conversion(r, version);
  return 0;
}

static int recover(struct recovery *r, struct file *f, struct error *e)
{
  const struct wal_found *loaded = &r->loaded;
  const int result = wal_load(r->wal, f, &r->loaded, e);
  if (f->vtable->length(f) == 0 && r->segment_count == 0) {
    r->loaded = (struct wal_found){}; /* there is nothing to salvage */
    return error_set(e, "it is empty, so its data is gone. Restore a backup. Or delete the file, "
                        "and the node starts with what its peers have");
  }
  if (loaded->version == WAL_SEGMENTED || f->vtable->length(f) == 0 ||
      (loaded->version == 0 && loaded->is_damaged && r->segment_count > 0))
    return replace_mark(r, e);
  if (result != 0 || wal_flush(r->wal, e) != 0)
    return -1;
  r->found->records = loaded->records;
  r->found->unsaved_bytes = loaded->tail_end - loaded->end;
  if (make_writable(r) == 0)
    return 0;
  if (r->wal->failure.text[0] != '\0')
    return error_set(e, "%s", r->wal->failure.text);
  node_logf(r->node, "%s", r->wal->current.obstacle.text);
  return 0;
}

/* Returns the suffix of the file to open first. The lock on that file keeps other processes out. */
static const char *first_file(const struct recovery *r)
{
  if (r->has_main)
    return "";
  return r->has_salvage ? "+salvage" : "+new";
}

static int open_files(struct recovery *r, struct error *e)
{
  struct error why;
  if (find_files(r, e) != 0)
    return -1;
  const char *first = first_file(r);
  struct file *f = recovery_file(r->node, r->name, first, e);
  if (f == nullptr)
    return -1;
  int result = find_files(r, &why); /* list again, now that our lock keeps other processes out */
  if (result == 0 && strcmp(first, first_file(r)) != 0)
    result = error_set(&why, "another process has just made it");
  if (result != 0)
    f->vtable->close(f);
  else if (r->has_main)
    result = recover(r, f, &why);
  else
    result = r->has_salvage ? salvage(r, f, &why) : create(r, f, nullptr, &why);
  if (result == 0)
    return 0;
  error_set(e, "cannot use %.*s%s: %s", (int)r->name.length, r->name.data, r->end, why.text);
  if (e != nullptr && (r->loaded.is_damaged || r->loaded.version < 0) && f->path != nullptr)
    advise(f, r->found, e);
  return -1;
}

int recovery_open(struct node *n, struct wal *w, struct recovered *found, struct error *e)
{
  const struct platform_vtable *v = n->platform.vtable;
  struct recovery r = {.node = n, .name = w->name, .wal = w, .found = found};
  int result = -1;
  if (v->open != nullptr && v->list != nullptr && v->remove != nullptr)
    result = open_files(&r, e);
  else
    error_set(e, "the platform has no disk: it needs open, list and remove");
  if (result == 0)
    clean_up(&r);
  else
    wal_close(w);
  free(r.segments);
  return result;
}

void recovery_resume(struct node *n, struct wal *w, struct recovered *found)
{
  struct recovery r = {.node = n, .name = w->name, .wal = w, .found = found};
  if (find_files(&r, nullptr) == 0)
    (void)make_writable(&r);
  free(r.segments);
}

#include "node/recovery.h"

#include "store/segments.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_BYTES = 256, END_BYTES = 32 };

struct recovery {
  struct node *node;
  struct slice name;
  struct log *log;
  struct wal *wal;
  struct recovered found;
  struct file *file;   /* NAME, until the write-ahead log owns it */
  char end[END_BYTES]; /* of the name of the file that an error is about */
  int has_lost_synced; /* NAME has a synced length, and does not read back that far */

  /* The files that were there. */
  int has_main, has_new, has_retire;
  uint64_t last_cut;
  uint64_t *segments; /* their numbers, ascending */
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

/* A file that stays does no harm, so a failure only goes to the node's log. */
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

/* Writes a file, durably. Returns 0, or -1 with `e` filled. */
static int write_file(struct recovery *r, const char *end, struct slice content, struct error *e)
{
  struct file *f = recovery_file(r->node, r->name, end, e);
  if (f == NULL)
    return -1;
  int result = f->vtable->append(f, content, e) == 0 ? f->vtable->flush(f, e) : -1;
  f->vtable->close(f);
  if (result != 0)
    (void)remove_file(r, end);
  return result;
}

/* The number behind `word` in the end of a name, or 0 if the end has another form. */
static uint64_t number_in(const char *end, const char *word)
{
  enum { MOST_DIGITS = 18 };
  if (strncmp(end, word, strlen(word)) != 0)
    return 0;
  const char *text = end + strlen(word);
  size_t digits = strspn(text, "0123456789");
  return digits > MOST_DIGITS || text[digits] != '\0' || text[0] == '0' ? 0
                                                                        : strtoull(text, NULL, 10);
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
  if (number_in(end, "+") > 0)
    r->segments[r->segment_count++] = number_in(end, "+");
}

static int find_files(struct recovery *r, struct error *e)
{
  const struct platform *p = &r->node->platform;
  struct bytes names = {0};
  int result = p->vtable->list(p->ctx, bytes_slice(&r->node->id), &names, e);
  if (result == 0) {
    free(r->segments);
    r->segment_count = 0;
    r->segments =
      calloc(names.length / 2 + 1, sizeof *r->segments); /* a name has 2 bytes or more */
  }
  if (result == 0 && r->segments == NULL) {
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

/* --- reading ---------------------------------------------------------------------- */

static int take(void *ctx, const struct log_record *record, struct error *e)
{
  struct recovery *r = ctx;
  unsigned long long number = ++r->found.records;
  if (record->offset < 0 || record->offset > LOG_OFFSET_MAX)
    return error_set(e, "record %llu has an offset that no log has", number);
  int64_t result = log_apply(r->log, record);
  if (result == LOG_CONFLICT)
    return error_set(e, "record %llu gives offset %lld a second value", number,
                     (long long)record->offset);
  return result < 0 ? error_set(e, "out of memory") : 0;
}

static int read_segment(void *ctx, uint64_t number, struct bytes *into, struct error *e)
{
  struct recovery *r = ctx;
  char end[END_BYTES];
  struct file *f = recovery_file(r->node, r->name, numbered(end, "", number), e);
  if (f == NULL)
    return -1;
  int result = f->vtable->read(f, into, e);
  f->vtable->close(f);
  return result;
}

/* Saves a torn tail before it is cut off. It may have been synced after all. */
static int keep_tail(struct recovery *r, struct slice tail, struct error *e)
{
  char end[END_BYTES];
  if (tail.length == 0)
    return 0;
  if (write_file(r, numbered(end, "cut", r->last_cut + 1), tail, e) != 0)
    return -1;
  r->found.cut_bytes = tail.length;
  node_logf(r->node, "%.*s: cut off %zu bytes that look like a torn write; they are kept in %.*s%s",
            (int)r->name.length, r->name.data, tail.length, (int)r->name.length, r->name.data, end);
  return 0;
}

/* --- older formats ------------------------------------------------------------------ */

/* Puts a file of today's format in place of NAME. */
static int convert(struct recovery *r, int version, struct error *e)
{
  struct file *f = recovery_file(r->node, r->name, "+new", e);
  if (f == NULL)
    return -1;
  if (wal_create(r->wal, f, r->log, e) != 0 || f->vtable->rename(f, r->name, e) != 0) {
    wal_close(r->wal);
    (void)remove_file(r, "+new");
    return -1;
  }
  r->has_new = 0;
  if (f->vtable->flush(f, e) != 0)
    return -1;
  node_logf(r->node, "%.*s: converted from format %d to format %d", (int)r->name.length,
            r->name.data, version, WAL_VERSION);
  return 0;
}

static int convert_segments(struct recovery *r, struct slice mark, struct error *e)
{
  struct segments s = {.numbers = r->segments,
                       .count = r->segment_count,
                       .read = read_segment,
                       .take = take,
                       .ctx = r};
  int result = segments_read(&s, mark, e);
  if (result != 0 && s.number > 0)
    (void)numbered(r->end, "", s.number);
  if (result == 0)
    result = keep_tail(r, bytes_slice(&s.cut), e);
  bytes_free(&s.cut);
  if (result != 0 || write_file(r, "+retire", SLICE(""), e) != 0)
    return -1;
  r->has_retire = 1;
  return convert(r, WAL_SEGMENTED, e);
}

/* NAME is empty. Segments beside it must be empty too: those of a log that was about to be made. */
static int check_no_segments(struct recovery *r, struct error *e)
{
  struct bytes content = {0};
  int result = 0;
  for (size_t i = 0; i < r->segment_count && result == 0; i++) {
    content.length = 0;
    result = read_segment(r, r->segments[i], &content, e);
    if (result == 0 && content.length > SEGMENTS_HEADER_BYTES)
      result = error_set(e, "it is missing or damaged at byte 0, and segment %llu has records",
                         (unsigned long long)r->segments[i]);
  }
  bytes_free(&content);
  return result;
}

/* Removes what does not count any more. NAME is durable by now. */
static void clean_up(struct recovery *r)
{
  char end[END_BYTES];
  int result = 0;
  if (r->has_new)
    (void)remove_file(r, "+new");
  if (!r->has_retire)
    return;
  for (size_t i = 0; i < r->segment_count; i++)
    result |= remove_file(r, numbered(end, "", r->segments[i]));
  if (result == 0)
    (void)remove_file(r, "+retire");
}

/* --- opening ------------------------------------------------------------------------- */

/* Reads NAME. A torn tail can only begin after the bytes that were synced. */
static int read_synced(struct recovery *r, struct slice content, struct wal_found *found,
                       struct error *e)
{
  const unsigned long long synced = r->file->vtable->noted_synced(r->file);
  const int result = wal_read(content, take, r, found, e);
  if (result == 0 && found->end >= synced)
    return 0;
  r->has_lost_synced = synced > 0;
  if (result != 0)
    return -1;
  if (content.length < synced)
    return error_set(e, "it ends at byte %zu, although %llu bytes were on the disk", content.length,
                     synced);
  return error_set(e, "it is damaged from byte %zu on, although %llu bytes were on the disk",
                   found->end, synced);
}

/* Appends the command that drops a file's synced length: a copy has no attributes. */
static void advise(const char *path, struct error *e)
{
  static const char advice[] = "To accept a restored backup and the loss of later entries";
  const struct error why = *e;
  const char *name = strrchr(path, '/') + 1;
  struct bytes text = {0};
  int failed = bytes_format(&text, "%s. %s, run: (cd '", why.text, advice);
  for (const char *c = path; c < name; c++)
    failed |= *c == '\'' ? bytes_append_slice(&text, SLICE("'\\''")) : bytes_append(&text, c, 1);
  failed |= bytes_format(&text, "' && cp %s %s+new && mv %s+new %s)", name, name, name, name);
  if (failed == 0 && text.length < sizeof e->text)
    error_set(e, "%.*s", (int)text.length, text.data);
  else
    error_set(e, "%s. %s, copy the file with cp, and move the copy over it", why.text, advice);
  bytes_free(&text);
}

static int recover(struct recovery *r, struct slice content, struct error *e)
{
  struct wal_found found;
  if (read_synced(r, content, &found, e) != 0)
    return -1;
  if (found.version == WAL_SEGMENTED)
    return convert_segments(r, content, e);
  if (found.version == 0 && check_no_segments(r, e) != 0)
    return -1;
  if (found.version > 0 &&
      keep_tail(r, (struct slice){content.data + found.end, content.length - found.end}, e) != 0)
    return -1;
  if (found.version == WAL_UNMARKED)
    return convert(r, found.version, e);
  struct file *f = r->file;
  r->file = NULL;
  return wal_open(r->wal, f, &found, e);
}

static int open_files(struct recovery *r, struct error *e)
{
  struct bytes content = {0};
  struct error why;
  if (find_files(r, e) != 0) /* before NAME is made */
    return -1;
  int had_main = r->has_main;
  r->file = recovery_file(r->node, r->name, "", e);
  if (r->file == NULL)
    return -1;
  int result = find_files(r, &why); /* again, since only now no other process can change them */
  if (result == 0)
    result = r->file->vtable->read(r->file, &content, &why);
  int is_ours = result == 0 && !had_main && content.length == 0;
  if (result == 0)
    result = recover(r, bytes_slice(&content), &why);
  bytes_free(&content);
  if (result == 0)
    return 0;
  if (is_ours && r->file != NULL)
    (void)remove_file(r, "");
  error_set(e, "cannot use %.*s%s: %s", (int)r->name.length, r->name.data, r->end, why.text);
  if (e != NULL && r->has_lost_synced && r->file != NULL && r->file->path != NULL)
    advise(r->file->path, e);
  return -1;
}

int recovery_open(struct node *n, struct slice name, struct log *log, struct wal *w,
                  struct recovered *found, struct error *e)
{
  struct recovery r = {.node = n, .name = name, .log = log, .wal = w};
  int result = open_files(&r, e);
  if (result == 0)
    clean_up(&r);
  else
    wal_close(w);
  if (r.file != NULL)
    r.file->vtable->close(r.file);
  free(r.segments);
  *found = r.found;
  return result;
}

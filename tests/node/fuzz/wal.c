/* Files of a write-ahead log. Any bytes are opened without harm. A log that was written, synced here
 * and there, and then damaged in up to four places gives the first of its records, or is refused. A
 * log that was opened once opens again with the same records, and has the same entries after a
 * rewrite. A salvage gives only records that were written. All reads reach the file. */
#include "store/wal.h"
#include "base/hash.h"
#include "fuzz.h"
#include "sim/members/disk.h"
#include "store/rewrite.h"
#include "store/segments.h"

enum { MOST = 40 };

static struct schedule schedule;
static struct disk disk;
static struct slice rest; /* of the input */

/* The records that were written, and those that were read. */
static struct log_record written[MOST];
static size_t written_count, read_count;
static int is_known; /* `written` is what the file must have */

static unsigned next_byte(void)
{
  if (rest.length == 0)
    return 0;
  rest.length--;
  return (unsigned char)*rest.data++;
}

static struct slice next_text(void)
{
  size_t length = next_byte() % 40;
  if (length > rest.length)
    length = rest.length;
  struct slice text = {rest.data, length};
  rest.data += length;
  rest.length -= length;
  return text;
}

static void ignore(void *ctx)
{
  (void)ctx;
}

static int take(void *ctx, const struct log_record *r, struct error *e)
{
  (void)ctx;
  (void)e;
  if (is_known) {
    must(read_count < written_count, "a record that was not written", r->key);
    const struct log_record *w = &written[read_count];
    must(r->kind == w->kind && r->offset == w->offset && slice_equal(r->key, w->key) &&
           slice_equal(r->value, w->value),
         "a record that was written otherwise", r->key);
  }
  read_count++;
  return 0;
}

/* Takes a salvaged record. Records before it may be lost. */
static int take_later(void *ctx, const struct log_record *r, struct error *e)
{
  while (is_known && read_count < written_count &&
         (written[read_count].kind != r->kind || written[read_count].offset != r->offset ||
          !slice_equal(written[read_count].key, r->key)))
    read_count++;
  return take(ctx, r, e);
}

static struct file *open_file(const char *name)
{
  struct error e;
  struct file *file = disk_open(&disk, slice_of(name), &e);
  must(file != NULL, e.text, rest);
  return file;
}

static void begin_log(struct wal *w)
{
  wal_init(w, log_new(), SLICE("log"), SIZE_MAX, ignore, NULL);
}

static void close_log(struct wal *w)
{
  wal_close(w);
  log_free(w->log);
}

static int open_log(struct wal *w, uint64_t *cut_bytes)
{
  struct error e;
  struct wal_found found;
  struct file *file = open_file("log");
  read_count = 0;
  (void)wal_read(file, take, NULL, &found, &e);
  begin_log(w);
  if (wal_load(w, file, &found, &e) != 0 || found.version == WAL_SEGMENTED) {
    close_log(w);
    return -1;
  }
  *cut_bytes = found.version == WAL_VERSION ? found.tail_end - found.end : 0;
  must(wal_flush(w, &e) == 0 && wal_cut_tail(w, &e) == 0, "a log that was read does not open",
       rest);
  return 0;
}

static struct file *open_segment(void *ctx, uint64_t number, struct error *e)
{
  (void)ctx, (void)number, (void)e;
  return open_file("log+1");
}

/* The input is the mark of a log of format 2, and then its only segment. */
static void read_as_segments(void)
{
  enum { MARK = SEGMENTS_HEADER_BYTES };
  static const uint64_t numbers[] = {1};
  struct segments s = {.numbers = numbers, .count = 1, .open = open_segment, .take = take};
  if (rest.length <= MARK)
    return;
  (void)disk_replace(&disk, SLICE("log"), (struct slice){rest.data, MARK});
  (void)disk_replace(&disk, SLICE("log+1"), (struct slice){rest.data + MARK, rest.length - MARK});
  struct file *mark = open_file("log");
  (void)segments_read(&s, mark, NULL);
  mark->vtable->close(mark);
  bytes_free(&s.cut);
}

static void salvage(void)
{
  struct wal_salvage s = {.take = take_later};
  struct file *file = open_file("log");
  read_count = 0;
  (void)wal_salvage(file, &s, NULL);
  file->vtable->close(file);
}

static void write_log(void)
{
  struct wal w;
  struct error e;
  begin_log(&w);
  must(wal_file_create(&w.current, open_file("log"), &e) == 0, "a new log does not open", rest);
  for (unsigned left = next_byte() % MOST; left > 0; left--) {
    unsigned choice = next_byte();
    struct log_record *r = &written[w.last];
    *r = (struct log_record){.kind = (enum log_kind)(1 + choice % 3), .offset = next_byte()};
    r->key = next_text();
    if (r->kind == LOG_ENTRY) {
      r->value = next_text();
      (void)log_insert(w.log, r->key, r->offset, r->value);
    } else {
      (void)(r->kind == LOG_COMMIT ? log_commit : log_trim)(w.log, r->key, r->offset);
    }
    if (choice % 4 == 0)
      must(wal_sync(&w, &e) == 0, "a sync fails", rest);
    while (choice % 8 == 0 && schedule_step(&schedule, INT64_MAX) == SCHEDULE_MORE) {
    }
  }
  written_count = (size_t)w.last;
  close_log(&w);
}

static uint64_t hash_entries(const struct log *l)
{
  const struct log_query all = {0, INT64_MAX, SIZE_MAX, SIZE_MAX};
  struct slice *keys = calloc(log_key_count(l) + 1, sizeof *keys);
  uint64_t hash = 0;
  log_keys(l, keys);
  for (size_t i = 0; i < log_key_count(l); i++) {
    struct bytes text = {0};
    struct entries_range range;
    must(log_read(l, keys[i], all, &text, &range) == 0, "an entry cannot be read", keys[i]);
    if (range.count > 0)
      hash = hash_bytes(range.text.data, range.text.length, hash);
    bytes_free(&text);
  }
  free(keys);
  return hash;
}

/* Compacts or converts the log in small steps, and cuts the power after some of them. Closes it. */
static void rewrite(struct wal *w, size_t steps)
{
  const uint64_t hash = hash_entries(w->log);
  uint64_t cut_bytes;
  w->rewrite.max_step_bytes = 100;
  must(rewrite_begin(w, open_file("log+new")) == 0, w->given_up.text, rest);
  for (; steps > 0 && w->state != WAL_IDLE; steps--)
    (void)schedule_step(&schedule, INT64_MAX);
  must(hash_entries(w->log) == hash, "a rewrite has changed an entry", rest);
  close_log(w);
  (void)disk_crash(&disk, 0);
  is_known = 0;
  must(open_log(w, &cut_bytes) == 0 && hash_entries(w->log) == hash, "a rewrite has lost an entry",
       rest);
  close_log(w);
}

/* Returns whether the file is other than it was. */
static int damage(struct bytes *file)
{
  struct bytes before = {0};
  must(bytes_append_slice(&before, bytes_slice(file)) == 0, "out of memory", rest);
  for (unsigned count = next_byte() % 5; count > 0 && file->length > 0; count--) {
    unsigned kind = next_byte();
    size_t at = (next_byte() << 8 | next_byte()) % file->length;
    if (kind % 4 == 0)
      file->length = at;
    else if (kind % 4 == 1)
      memset(file->data + at, 0, file->length - at);
    else
      file->data[at] ^= (char)next_byte();
  }
  int is_damaged = !slice_equal(bytes_slice(&before), bytes_slice(file));
  bytes_free(&before);
  return is_damaged;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
  struct bytes file = {0};
  struct wal w;
  uint64_t cut_bytes;
  int is_damaged = 1;
  rest = slice_of_bytes(data, size);
  schedule_init(&schedule);
  disk_init(&disk, &schedule, 1, 0, ignore, NULL);
  is_known = next_byte() % 4 != 0;
  if (is_known)
    write_log();
  else
    read_as_segments();
  struct slice content = is_known ? disk_content(&disk, SLICE("log")) : rest;
  must(bytes_append_slice(&file, content) == 0, "out of memory", rest);
  if (is_known)
    is_damaged = damage(&file);
  must(disk_replace(&disk, SLICE("log"), bytes_slice(&file)) == 0, "out of memory", rest);
  int result = open_log(&w, &cut_bytes);
  must(is_damaged || (result == 0 && cut_bytes == 0 && read_count == written_count),
       "a whole log is not read as a whole", rest);
  if (result == 0) {
    size_t count = read_count;
    close_log(&w);
    must(open_log(&w, &cut_bytes) == 0 && cut_bytes == 0 && read_count == count,
         "it does not open again as it was", rest);
    rewrite(&w, size % 8);
  } else {
    salvage();
    must(slice_equal(disk_content(&disk, SLICE("log")), bytes_slice(&file)),
         "a file that was refused has changed", rest);
  }
  disk_free(&disk);
  bytes_free(&file);
  return 0;
}

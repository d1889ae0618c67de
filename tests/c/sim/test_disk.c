/* Simulated files after syncs, truncations, renames, removals and crashes. */
#include "unit.h"

#include "failing_alloc.h"
#include "file_helpers.h"
#include "sim/members/disk.h"

#include <string.h>

enum { SYNC_US = 1000 };

struct fixture {
  struct schedule schedule;
  struct disk disk;
  int news; /* calls of the function that reports finished syncs */
};

static void count_news(void *ctx)
{
  ((struct fixture *)ctx)->news++;
}

static void begin(struct fixture *b, uint64_t seed)
{
  *b = (struct fixture){0};
  schedule_init(&b->schedule);
  disk_init(&b->disk, &b->schedule, seed, SYNC_US, count_news, b);
}

static void end(struct fixture *b)
{
  disk_free(&b->disk);
}

/* Lets time pass, so that syncs end. */
static void pass(struct fixture *b, int64_t duration_us)
{
  int64_t until_us = b->schedule.now_us + duration_us;
  while (schedule_step(&b->schedule, until_us) == SCHEDULE_MORE) {
  }
}

static struct file *open_file(struct fixture *b, const char *name)
{
  struct error e;
  struct file *f = disk_open(&b->disk, slice_of(name), &e);
  if (f == NULL)
    fail_msg("%s", e.text);
  return f;
}

/* Syncs a file, and waits for the end. */
static void sync_file(struct fixture *b, struct file *f)
{
  struct error e;
  struct sync_wish w = {.sync.done = note_sync};
  assert_int_equal(f->vtable->sync(f, &w.sync, &e), 0);
  pass(b, SYNC_US);
  assert_int_equal(w.count, 1);
  assert_string_equal(w.why, "");
}

/* --- content ---------------------------------------------------------------- */

static void assert_log(struct fixture *b, struct file *f, const char *text)
{
  assert_content(f, text);
  assert_true(slice_equal(disk_content(&b->disk, SLICE("log")), slice_of(text)));
}

static struct file *crash(struct fixture *b, struct file *f)
{
  f->vtable->close(f);
  disk_crash(&b->disk, 0);
  return open_file(b, "log");
}

TEST(a_crash_counts_the_appends_that_it_spoils)
{
  for (uint64_t seed = 1; seed <= 200; seed++) {
    struct fixture b;
    struct error e;
    begin(&b, seed);
    struct file *f = open_file(&b, "log");
    assert_int_equal(f->vtable->append(f, SLICE("abc"), &e), 0);
    assert_int_equal(f->vtable->flush(f, &e), 0);
    for (int i = 0; i < 5; i++)
      assert_int_equal(f->vtable->append(f, SLICE("abc"), &e), 0);
    f->vtable->close(f);
    const size_t lost = disk_crash(&b.disk, 0).changes;
    const struct slice left = disk_content(&b.disk, SLICE("log"));
    size_t whole = 0;
    for (size_t at = 0; at + 3 <= left.length; at += 3)
      whole += memcmp(left.data + at, "abc", 3) == 0;
    assert_int_equal(lost, 6 - whole);
    end(&b);
  }
}

TEST(a_sync_takes_its_time)
{
  struct fixture b;
  struct error e;
  begin(&b, 1);
  struct file *f = open_file(&b, "log");
  struct sync_wish w = {.sync.done = note_sync, .again = f};
  append_text(f, "x");
  assert_int_equal(f->vtable->sync(f, &w.sync, &e), 0);
  pass(&b, SYNC_US - 1);
  assert_int_equal(w.count, 0);
  pass(&b, 1);
  assert_int_equal(w.count, 1);
  assert_int_equal(b.news, 1);
  pass(&b, SYNC_US);
  assert_int_equal(w.count, 2);
  assert_int_equal(b.news, 2);
  assert_int_equal(f->vtable->sync(f, &w.sync, &e), 0);
  f->vtable->close(f); /* cancels the sync */
  pass(&b, 2 * SYNC_US);
  assert_int_equal(w.count, 2);
  end(&b);
}

/* Checks the rest of a text after a crash. Returns whether it contains zeroes. */
static int assert_left(struct slice left, const char *whole, size_t synced_length)
{
  int zeroes = 0, ends = 0;
  for (size_t i = 0; i < left.length; i++) {
    int is_zero = left.data[i] == '\0';
    assert_true(is_zero ? i >= synced_length : left.data[i] == whole[i]);
    zeroes += is_zero;
    ends += is_zero && (i + 1 == left.length || left.data[i + 1] != '\0');
  }
  assert_true(ends <= 1); /* one hole at most */
  return zeroes > 0;
}

/* Of the unsynced bytes a prefix of any length survives, sometimes with a hole. */
TEST(a_prefix_of_the_rest_survives)
{
  static const char whole[] = "synced+0123456789", synced_length = 7;
  int seen[sizeof whole] = {0}, holes = 0;
  for (uint64_t seed = 0; seed < 500; seed++) {
    struct fixture b;
    struct error e;
    struct sync_wish w = {.sync.done = note_sync};
    begin(&b, seed);
    struct file *f = open_file(&b, "log");
    append_text(f, "synced+");
    sync_file(&b, f);
    append_text(f, "0123");
    if (seed % 2 == 0) /* a sync that has not ended changes nothing */
      assert_int_equal(f->vtable->sync(f, &w.sync, &e), 0);
    append_text(f, "456789");
    pass(&b, SYNC_US / 2);
    f = crash(&b, f);
    struct slice left = disk_content(&b.disk, SLICE("log"));
    assert_true(left.length >= (size_t)synced_length && left.length < sizeof whole);
    holes += assert_left(left, whole, (size_t)synced_length);
    seen[left.length]++;
    /* The rest is durable now. */
    size_t length = left.length;
    f = crash(&b, f);
    assert_int_equal(disk_content(&b.disk, SLICE("log")).length, length);
    f->vtable->close(f);
    end(&b);
  }
  for (size_t length = 0; length < sizeof whole; length++)
    assert_int_equal(seen[length] > 0, length >= (size_t)synced_length);
  assert_true(seen[7] > 100 && seen[17] > 100 && seen[12] < 60);
  assert_true(holes > 50 && holes < 150);
}

/* A sync covers only the bytes written before it began. */
TEST(a_sync_leaves_out_later_writes)
{
  int lost = 0;
  for (uint64_t seed = 0; seed < 50; seed++) {
    struct fixture b;
    struct error e;
    struct sync_wish w = {.sync.done = note_sync};
    begin(&b, seed);
    struct file *f = open_file(&b, "log");
    append_text(f, "in");
    assert_int_equal(f->vtable->sync(f, &w.sync, &e), 0);
    append_text(f, "out");
    pass(&b, SYNC_US);
    assert_int_equal(w.count, 1);
    f = crash(&b, f);
    struct slice left = disk_content(&b.disk, SLICE("log"));
    assert_true(left.length >= 2);
    (void)assert_left(left, "inout", 2);
    lost += left.length < 5;
    f->vtable->close(f);
    end(&b);
  }
  assert_true(lost > 10);
}

TEST(a_truncation_is_durable_at_once)
{
  int with_tail = 0;
  for (uint64_t seed = 0; seed < 50; seed++) {
    struct fixture b;
    struct error e;
    begin(&b, seed);
    struct file *f = open_file(&b, "log");
    append_text(f, "0123456789");
    sync_file(&b, f);
    assert_int_equal(f->vtable->truncate(f, 4, &e), 0);
    assert_int_equal(f->vtable->truncate(f, 100, &e), 0);
    append_text(f, "ab");
    assert_log(&b, f, "0123ab");
    f = crash(&b, f);
    struct slice left = disk_content(&b.disk, SLICE("log"));
    assert_in_range(left.length, 4, 6);
    (void)assert_left(left, "0123ab", 4);
    with_tail += left.length == 6;
    f->vtable->close(f);
    end(&b);
  }
  assert_in_range(with_tail, 5, 45);
}

TEST(a_file_is_open_once_at_a_time)
{
  struct fixture b;
  struct error e;
  begin(&b, 1);
  struct file *f = open_file(&b, "log"), *other = disk_open(&b.disk, SLICE("other"), &e);
  append_text(f, "one");
  append_text(other, "two");
  assert_true(slice_equal(disk_content(&b.disk, SLICE("other")), SLICE("two")));
  assert_null(disk_open(&b.disk, SLICE("log"), &e));
  assert_string_equal(e.text, "cannot lock log: it is in use by this node");
  assert_int_equal(disk_replace(&b.disk, SLICE("log"), SLICE("new")), -1);
  f->vtable->close(f);
  f = open_file(&b, "log");
  assert_log(&b, f, "one");
  f->vtable->close(f);
  other->vtable->close(other);
  assert_null(disk_content(&b.disk, SLICE("neither")).data);

  assert_int_equal(disk_replace(&b.disk, SLICE("log"), SLICE("new")), 0);
  assert_int_equal(disk_replace(&b.disk, SLICE("made"), SLICE("")), 0);
  disk_crash(&b.disk, 0);
  assert_true(slice_equal(disk_content(&b.disk, SLICE("log")), SLICE("new")));
  assert_non_null(disk_content(&b.disk, SLICE("made")).data);
  end(&b);
}

TEST(out_of_memory)
{
  for (long n = 0;; n++) {
    struct fixture b;
    struct error e;
    struct sync_wish w = {.sync.done = note_sync};
    begin(&b, 1);
    failing_alloc_after(n);
    struct file *f = disk_open(&b.disk, SLICE("log"), &e);
    int result = f == NULL || f->vtable->append(f, SLICE("x"), &e) != 0 ||
                 f->vtable->sync(f, &w.sync, &e) != 0 || f->vtable->flush(f, &e) != 0 ||
                 f->vtable->rename(f, SLICE("name"), &e) != 0;
    failing_alloc_off();
    if (f != NULL)
      f->vtable->close(f);
    end(&b);
    if (result == 0)
      break;
    assert_string_equal(e.text, "out of memory");
    assert_true(n < 10);
  }
}

/* --- names ------------------------------------------------------------------ */

static void rename_to(struct file *f, const char *name)
{
  struct error e;
  assert_int_equal(f->vtable->rename(f, slice_of(name), &e), 0);
}

static void flush(struct file *f)
{
  struct error e;
  assert_int_equal(f->vtable->flush(f, &e), 0);
}

static int has(struct fixture *b, const char *name, const char *text)
{
  struct slice content = disk_content(&b->disk, slice_of(name));
  return text == NULL ? content.data == NULL
                      : content.data != NULL && slice_equal(content, slice_of(text));
}

/* Unsynced names survive together, or not at all. */
TEST(synced_names_survive)
{
  int counts[4] = {0};
  for (uint64_t seed = 0; seed < 100; seed++) {
    struct fixture b;
    begin(&b, seed);
    struct file *f = open_file(&b, "synced"), *g = open_file(&b, "flushed");
    sync_file(&b, f);
    flush(g);
    struct file *h = open_file(&b, "first"), *i = open_file(&b, "second");
    f->vtable->close(f);
    g->vtable->close(g);
    h->vtable->close(h);
    i->vtable->close(i);
    disk_crash(&b.disk, 0);
    assert_true(has(&b, "synced", "") && has(&b, "flushed", ""));
    counts[has(&b, "first", "") + 2 * has(&b, "second", "")]++;
    end(&b);
  }
  for (int i = 0; i < 4; i++)
    assert_int_equal(counts[i] > 20, i == 0 || i == 3);
}

/* After a crash the name belongs to the old file or to the new one. */
TEST(a_rename_is_one_change)
{
  int old = 0;
  for (uint64_t seed = 0; seed < 200; seed++) {
    struct fixture b;
    begin(&b, seed);
    struct file *f = open_file(&b, "log"), *aside = open_file(&b, "aside");
    append_text(f, "old");
    flush(f);
    append_text(aside, "new");
    flush(aside);
    f->vtable->close(f);
    rename_to(aside, "log");
    assert_true(has(&b, "log", "new") && has(&b, "aside", NULL));
    if (seed % 2 == 0)
      flush(aside);
    aside->vtable->close(aside);
    disk_crash(&b.disk, 0);
    int is_old = has(&b, "log", "old");
    assert_true(is_old ? has(&b, "aside", "new") : has(&b, "log", "new") && has(&b, "aside", NULL));
    assert_true(seed % 2 != 0 || !is_old);
    old += is_old;
    end(&b);
  }
  assert_true(old > 20 && old < 80);
}

TEST(replaced_files_are_freed)
{
  struct fixture b;
  struct error e;
  begin(&b, 1);
  for (int i = 0; i < 200; i++) {
    struct file *f = open_file(&b, "log+new");
    flush(f);
    rename_to(f, "log");
    f->vtable->close(f);
  }
  size_t count = 0;
  for (const struct disk_file *f = b.disk.files; f != NULL; f = f->next)
    count++;
  assert_true(count < 100);
  struct file *f = open_file(&b, "other");
  char long_name[300];
  memset(long_name, 'x', sizeof long_name);
  assert_int_equal(f->vtable->rename(f, (struct slice){long_name, sizeof long_name}, &e), -1);
  assert_string_equal(e.text, "a name of 300 bytes is too long");
  assert_true(has(&b, "other", ""));
  f->vtable->close(f);
  end(&b);
}

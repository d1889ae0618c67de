/* Opening a log of today's format, or of format 3, in which any byte is wrong. */
#include "unit.h"

#include "disk/changes.h"
#include "recovery_fixture.h"

#include <stdio.h>

enum { COUNT = 12, MARK_BYTES = WAL_RECORD_BYTES };

struct fixture {
  struct recovery_fixture r;
  struct files files;
  struct bytes *file; /* "log" */
};

static void begin(struct fixture *x)
{
  *x = (struct fixture){0};
  recovery_begin(&x->r);
  x->file = files_get(&x->files, "log");
}

static void end(struct fixture *x)
{
  files_free(&x->files);
  recovery_end(&x->r);
}

static void open_log(struct fixture *x)
{
  if (recovery_try(&x->r) != 0)
    fail_msg("%s", x->r.e.text);
}

/* Makes changes, and syncs after each `batch` of them. */
static void change(struct fixture *x, int from, int to, int batch)
{
  for (int number = from; number <= to; number += batch) {
    recovery_apply(x->r.log, number, number + batch - 1);
    assert_int_equal(wal_sync(&x->r.durable.wal, &x->r.e), 0);
    flaky_pass(&x->r.disk, FLAKY_SYNC_US);
    assert_int_equal(x->r.durable.wal.durable, x->r.durable.wal.last);
  }
}

static void compact(struct fixture *x)
{
  assert_int_equal(durable_rewrite(&x->r.durable), 0);
  flaky_pass(&x->r.disk, 2 * (int64_t)FLAKY_SYNC_US);
  assert_int_equal(x->r.durable.wal.state, WAL_IDLE);
}

static void copy_file(struct fixture *x)
{
  x->file->length = 0;
  assert_int_equal(bytes_append_slice(x->file, disk_content(&x->r.disk.disk, SLICE("log"))), 0);
}

static struct slice from(const struct bytes *file, size_t at)
{
  return (struct slice){file->data + at, file->length - at};
}

/* The position of the record that has this byte. */
static size_t record_of(const struct bytes *file, size_t at)
{
  size_t position = WAL_HEADER_BYTES;
  while (position + wal_integer(file->data + position + 4, 4) <= at)
    position += wal_integer(file->data + position + 4, 4);
  return position;
}

/* Changes each byte of the file in several ways. Up to `tail` the log must refuse, with the
 * position. From there on it must open with `count` changes, and keep what it cuts. */
static void try_every_byte(struct fixture *x, size_t tail, int count)
{
  for (size_t at = 0; at < x->file->length; at++) {
    char was = x->file->data[at], place[64] = "byte";
    const char wrong[] = {(char)(was ^ 1), (char)(was ^ 0x80), (char)~was, '\0'};
    if (at >= WAL_HEADER_BYTES)
      (void)snprintf(place, sizeof place, "cannot use log: the record at byte %zu is damaged",
                     record_of(x->file, at));
    for (size_t i = 0; i < COUNT_OF(wrong) && wrong[i] != was; i++) {
      x->file->data[at] = wrong[i];
      if (at < tail) {
        assert_refused(&x->r, &x->files, place);
      } else {
        recovery_put(&x->r, &x->files, 1);
        open_log(x);
        assert_true(recovery_has(&x->r, count));
        assert_kept(&x->r, from(x->file, tail));
      }
    }
    x->file->data[at] = was;
  }
}

/* No byte of the log as it is now can cost a change. Only its last mark may be cut off. */
static void assert_is_safe(struct fixture *x)
{
  copy_file(x);
  try_every_byte(x, x->file->length - MARK_BYTES, COUNT);
}

TEST_WITH(every_byte_of_a_new_log, struct fixture *x)
{
  open_log(x);
  copy_file(x);
  for (size_t at = 0; at < x->file->length; at++) {
    x->file->data[at] ^= 0x40;
    assert_refused(&x->r, &x->files, "damaged at byte");
    x->file->data[at] ^= 0x40;
  }
}

TEST_WITH(every_byte_after_one_sync, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, COUNT);
  assert_is_safe(x);
}

TEST_WITH(every_byte_after_many_syncs, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 1);
  assert_is_safe(x);
}

TEST_WITH(every_byte_after_a_compaction, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  compact(x);
  assert_is_safe(x);
}

TEST_WITH(every_byte_after_a_compaction_and_appends, struct fixture *x)
{
  open_log(x);
  change(x, 1, 8, 4);
  compact(x);
  change(x, 9, COUNT, 4);
  assert_is_safe(x);
}

TEST_WITH(every_byte_after_appends_during_a_compaction, struct fixture *x)
{
  open_log(x);
  change(x, 1, 8, 4);
  assert_int_equal(durable_rewrite(&x->r.durable), 0);
  recovery_apply(x->r.log, 9, COUNT);
  flaky_pass(&x->r.disk, 2 * (int64_t)FLAKY_SYNC_US);
  assert_int_equal(x->r.durable.wal.durable, COUNT);
  assert_is_safe(x);
}

TEST_WITH(every_byte_after_reopening, struct fixture *x)
{
  open_log(x);
  change(x, 1, 4, 4);
  open_log(x);
  change(x, 5, COUNT, 8);
  open_log(x);
  assert_is_safe(x);
}

/* A script may act on what it reads back, so opening makes it durable. */
TEST_WITH(every_byte_after_reopening_what_was_not_synced, struct fixture *x)
{
  open_log(x);
  recovery_apply(x->r.log, 1, COUNT);
  open_log(x);
  const struct change *oldest = changes_of(&x->r.disk.disk.files->state)[0];
  assert_int_equal(oldest->at,
                   x->r.durable.wal.current.bytes - MARK_BYTES); /* the rest is synced */
  assert_is_safe(x);
}

TEST_WITH(reopening_changes_nothing, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  copy_file(x);
  open_log(x);
  assert_files(&x->r, &x->files);
}

TEST_WITH(a_compacted_log_that_has_lost_its_end, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  compact(x);
  copy_file(x);
  size_t first_end = WAL_HEADER_BYTES + wal_integer(x->file->data + WAL_HEADER_BYTES + 4, 4);
  for (x->file->length -= MARK_BYTES + 1; x->file->length >= first_end; x->file->length--)
    assert_refused(&x->r, &x->files, "although it was on the disk");
}

TEST_WITH(each_torn_tail_gets_its_own_file, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, COUNT);
  copy_file(x);
  assert_int_equal(bytes_append_slice(x->file, SLICE("torn")), 0);
  assert_survives_each_step(&x->r, &x->files, COUNT);
  assert_int_equal(bytes_append_slice(files_get(&x->files, "log+cut9"), SLICE("earlier")), 0);
  recovery_put(&x->r, &x->files, 1);
  x->r.disk.refused = "append"; /* a tail that cannot be kept is not cut */
  assert_int_equal(recovery_try(&x->r), -1);
  assert_files(&x->r, &x->files);
  x->r.disk.refused = NULL;
  open_log(x);
  x->file->length -= 4;
  assert_int_equal(bytes_append_slice(files_get(&x->files, "log+cut10"), SLICE("torn")), 0);
  assert_files(&x->r, &x->files);
}

TEST_WITH(an_unfinished_rewrite_is_removed, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, COUNT);
  copy_file(x);
  assert_int_equal(bytes_append_slice(files_get(&x->files, "logs+new"), SLICE("another's")), 0);
  assert_int_equal(bytes_append_slice(files_get(&x->files, "log+1"), SLICE("not retired")), 0);
  recovery_put(&x->r, &x->files, 1);
  assert_int_equal(disk_replace(&x->r.disk.disk, SLICE("log+new"), SLICE("half")), 0);
  open_log(x);
  assert_files(&x->r, &x->files);
}

TEST_WITH(records_that_no_log_writes, struct fixture *x)
{
  const struct {
    struct log_record record;
    const char *why;
  } cases[] = {
    {{LOG_ENTRY, -1, SLICE("k"), SLICE("1")}, "record 2 has an offset that no log has"},
    {{LOG_START, INT64_MAX, SLICE("k"), SLICE("")}, "record 2 has an offset that no log has"},
    {{LOG_ENTRY, 1, SLICE("bb"), SLICE("0")}, "record 2 gives offset 1 a second value"},
  };
  struct log_record first = recovery_change(1);
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    x->file->length = 0;
    assert_int_equal(bytes_append_slice(x->file, wal_header()), 0);
    assert_int_equal(wal_encode(x->file, &first, x->file->length, 0), 0);
    assert_int_equal(wal_encode(x->file, &cases[i].record, x->file->length, 0), 0);
    assert_refused(&x->r, &x->files, cases[i].why);
  }
}

/* --- format 3 ------------------------------------------------------------------- */

/* Writes a file that was synced after so many changes; 0 is also what a compaction wrote. Returns
 * the position of its last record. */
static size_t write_format_3(struct fixture *x, int synced_count)
{
  size_t last = 0, synced = 0;
  x->file->length = 0;
  assert_int_equal(bytes_append_slice(x->file, SLICE("HEARSAY\n\3\0\0\0\x68\xd1\xbb\x0d")), 0);
  for (int number = 1; number <= COUNT; number++) {
    struct log_record record = recovery_change(number);
    last = x->file->length;
    assert_int_equal(wal_encode(x->file, &record, last, synced), 0);
    if (number == synced_count)
      synced = x->file->length;
  }
  return last;
}

TEST_WITH(format_3_is_converted, struct fixture *x)
{
  (void)write_format_3(x, 4);
  assert_survives_each_step(&x->r, &x->files, COUNT);
  recovery_put(&x->r, &x->files, 1);
  open_log(x);
  assert_logged(&x->r.node, "log: converted from format 3 to format 4");
  change(x, COUNT + 1, COUNT + 1, 1);
  open_log(x);
  assert_true(recovery_has(&x->r, COUNT + 1));
}

TEST_WITH(every_byte_of_format_3, struct fixture *x)
{
  for (int synced_count = 0; synced_count <= COUNT; synced_count += 4)
    try_every_byte(x, write_format_3(x, synced_count), COUNT - 1);
}

TEST_WITH(format_3_with_a_lost_write, struct fixture *x)
{
  for (int synced_count = 0; synced_count <= 4; synced_count += 4) {
    size_t lost = record_of(x->file, write_format_3(x, synced_count) - 1);
    memset(x->file->data + lost, 0, WAL_RECORD_BYTES);
    if (synced_count == 0) {
      assert_refused(&x->r, &x->files, "whole records follow"); /* it may be a compacted file */
      continue;
    }
    recovery_put(&x->r, &x->files, 1);
    open_log(x);
    assert_true(recovery_has(&x->r, COUNT - 2));
    assert_kept(&x->r, from(x->file, lost));
  }
}

/* --- the loss of an end that was synced -------------------------------------------- */

enum loss { LOSS_CUT, LOSS_ZEROED, LOSS_OVERWRITTEN, LOSSES };

static struct file *open_plainly(struct fixture *x)
{
  struct file *f = recovery_file(x->r.node.node, SLICE("log"), "", &x->r.e);
  assert_non_null(f);
  return f;
}

static uint64_t noted_length(struct fixture *x)
{
  struct file *f = open_plainly(x);
  const uint64_t length = f->vtable->noted_synced(f);
  f->vtable->close(f);
  return length;
}

/* Opens a copy of the log that has lost its bytes from `at` on, and has kept its synced length. */
static void try_loss(struct fixture *x, enum loss loss, size_t at, uint64_t noted)
{
  struct files lost = {0};
  struct bytes *file = files_get(&lost, "log");
  assert_int_equal(bytes_append(file, x->file->data, at), 0);
  for (size_t i = at; i < x->file->length && loss != LOSS_CUT; i++)
    assert_int_equal(bytes_append_byte(file, (char)(loss == LOSS_ZEROED ? 0 : ~x->file->data[i])),
                     0);
  recovery_put(&x->r, &lost, 1);
  struct file *f = open_plainly(x);
  f->vtable->note_synced(f, noted);
  f->vtable->close(f);
  if (recovery_try(&x->r) == 0) {
    if (!recovery_has(&x->r, COUNT))
      fail_msg("loss %d from byte %zu on was taken for a torn write", (int)loss, at);
  } else {
    assert_true(at < noted);
    assert_files(&x->r, &lost);
    assert_int_equal(noted_length(x), noted);
  }
  files_free(&lost);
}

/* Whatever end the log loses, it opens with every change, or it refuses and changes nothing. */
static void try_every_loss(struct fixture *x)
{
  recovery_close(&x->r);
  copy_file(x);
  const uint64_t noted = noted_length(x);
  for (int loss = 0; loss < LOSSES; loss++)
    for (size_t at = 0; at < x->file->length; at++)
      try_loss(x, (enum loss)loss, at, noted);
}

TEST_WITH(every_loss_after_many_syncs, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 2);
  try_every_loss(x);
}

TEST_WITH(every_loss_after_a_compaction, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  compact(x);
  try_every_loss(x);
}

TEST_WITH(every_loss_right_after_the_rename_of_a_compaction, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  assert_int_equal(durable_rewrite(&x->r.durable), 0);
  flaky_pass(&x->r.disk, FLAKY_SYNC_US);
  assert_int_equal(x->r.durable.wal.state, WAL_RENAMES);
  try_every_loss(x);
}

TEST_WITH(every_loss_after_a_conversion, struct fixture *x)
{
  (void)write_format_3(x, 4);
  recovery_put(&x->r, &x->files, 1);
  open_log(x);
  try_every_loss(x);
}

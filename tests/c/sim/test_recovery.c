/* Opening a log of today's format, or of format 3 or 4, in which any byte is wrong. */
#include "unit.h"

#include "base/crc32c.h"
#include "recovery_fixture.h"
#include "sim/disk/changes.h"

#include <stdio.h>

enum { COUNT = 12, OLD_RECORD_BYTES = 32 };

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

static void assert_opens(struct fixture *x, int count)
{
  recovery_put(&x->r, &x->files, 1);
  open_log(x);
  assert_true(recovery_has(&x->r, count));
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
  size_t position = wal_header_bytes(file->data[8]);
  while (position + wal_integer(file->data + position + 4, 4) <= at)
    position += wal_integer(file->data + position + 4, 4);
  return position;
}

/* Changes each byte of the file in several ways. Up to `tail` the log must refuse, with the
 * position. From there on it must open with `count` changes, and keep what it cuts. */
static void try_every_byte(struct fixture *x, size_t tail, int count)
{
  for (size_t at = 0; at < x->file->length; at++) {
    char was = x->file->data[at], place[80] = "byte";
    const char wrong[] = {(char)(was ^ 1), (char)(was ^ 0x80), (char)~was, '\0'};
    const int is_in_record = at >= wal_header_bytes(x->file->data[8]);
    if (is_in_record)
      (void)snprintf(place, sizeof place, "cannot use log: the record at byte %zu is damaged",
                     record_of(x->file, at));
    for (size_t i = 0; i < COUNT_OF(wrong) && wrong[i] != was; i++) {
      x->file->data[at] = wrong[i];
      if (at >= WAL_SLOTS_AT && !is_in_record) { /* the other slot is enough */
        assert_opens(x, COUNT);
      } else if (at < tail) {
        assert_refused(&x->r, &x->files, place);
      } else {
        assert_opens(x, count);
        assert_kept(&x->r, from(x->file, tail));
      }
    }
    x->file->data[at] = was;
  }
}

/* No byte of the log as it is now can cost a change. */
static void assert_is_safe(struct fixture *x)
{
  copy_file(x);
  try_every_byte(x, x->file->length, COUNT);
}

TEST_WITH(every_byte_of_a_new_log, struct fixture *x)
{
  open_log(x);
  copy_file(x);
  for (size_t at = 0; at < WAL_SLOTS_AT; at++) {
    x->file->data[at] ^= 0x40;
    assert_refused(&x->r, &x->files, "damaged at byte");
    x->file->data[at] ^= 0x40;
  }
  x->file->data[WAL_SLOTS_AT] = x->file->data[WAL_SLOTS_AT + WAL_SLOT_BYTES] = 0;
  assert_refused(&x->r, &x->files, "its header is damaged at byte 16");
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
  assert_int_equal(changes_count(&x->r.disk.disk.files->state), 0);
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

/* A crash, or a copy of a running node's file: the header is older than the records. */
TEST_WITH(a_torn_tail_is_cut_off, struct fixture *x)
{
  struct bytes whole = {0};
  open_log(x);
  change(x, 1, 4, 4);
  copy_file(x);
  size_t end = x->file->length;
  change(x, 5, COUNT, 2);
  assert_int_equal(bytes_append_slice(&whole, disk_content(&x->r.disk.disk, SLICE("log"))), 0);
  memcpy(whole.data, x->file->data, WAL_HEADER_BYTES); // NOLINT: the log is not empty
  for (size_t at = end, count = 4; at < whole.length; at++) {
    count += record_of(&whole, at) > end;
    end = record_of(&whole, at);
    x->file->length = 0;
    assert_int_equal(bytes_append(x->file, whole.data, at), 0);
    assert_opens(x, (int)count);
    assert_int_equal(bytes_append_slice(x->file, from(&whole, at)), 0);
    x->file->data[at] ^= 1; /* whole records follow */
    assert_opens(x, (int)count);
    assert_kept(&x->r, from(x->file, end));
    assert_int_equal(disk_content(&x->r.disk.disk, SLICE("log")).length, end);
  }
  bytes_free(&whole);
}

TEST_WITH(padding_is_no_torn_tail, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  copy_file(x);
  const size_t length = x->file->length;
  while (x->file->length < 300000)
    assert_int_equal(bytes_append_byte(x->file, 0), 0);
  assert_opens(x, COUNT);
  x->file->length = length;
  assert_files(&x->r, &x->files);
}

TEST_WITH(other_files_are_left_alone, struct fixture *x)
{
  const struct {
    struct slice content;
    const char *why;
  } cases[] = {
    {SLICE("my notes"), "it is not a log"},
    {SLICE("my notes, which are longer than a header"), "it is not a log"},
    {SLICE("HEARSAY\n\6\0\0\0\x23\x4a\xdc\xab"),
     "its format is version 6, and this program knows versions 2 to 5"},
    {SLICE("HEARSAY\n\1\0\0\0\1\2\3\4"), "2 to 5; or its header is damaged at byte 8"},
    {SLICE("HEARSAY\n\3\0\0\0\1\2\3\4\5\6\7\x08"), "its header is damaged at byte 12"},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    x->file->length = 0;
    assert_int_equal(bytes_append_slice(x->file, cases[i].content), 0);
    assert_refused(&x->r, &x->files, cases[i].why);
  }
}

static void ask_for_salvage(struct fixture *x)
{
  (void)snprintf(x->files.names[0], sizeof x->files.names[0], "log+salvage");
}

static int has_logged(const struct fixture *x, const char *text)
{
  return slice_contains(bytes_slice(&x->r.node.world.log), text);
}

TEST_WITH(a_salvage_survives_each_step, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  copy_file(x);
  x->file->data[x->file->length - 1] ^= 1;
  ask_for_salvage(x);
  assert_survives_each_step(&x->r, &x->files, COUNT - 1);
  assert_slice_equal(disk_content(&x->r.disk.disk, SLICE("log+damaged1")), bytes_slice(x->file));
}

TEST_WITH(a_wrong_byte_costs_a_salvage_only_its_record, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  copy_file(x);
  ask_for_salvage(x);
  for (size_t at = 0; at < x->file->length; at++) {
    char text[64];
    const int is_in_record = at >= WAL_HEADER_BYTES;
    (void)snprintf(text, sizeof text, "salvage drops bytes %zu to ", record_of(x->file, at));
    x->file->data[at] ^= 1;
    recovery_put(&x->r, &x->files, 1);
    open_log(x);
    x->file->data[at] ^= 1;
    assert_int_equal(x->r.durable.found.records, COUNT - is_in_record);
    assert_true(is_in_record || recovery_has(&x->r, COUNT));
    assert_int_equal(has_logged(x, text), is_in_record);
    assert_int_equal(has_logged(x, "offsets will be given out again"), is_in_record);
  }
}

TEST_WITH(a_salvage_says_that_an_end_is_missing_or_may_be, struct fixture *x)
{
  open_log(x);
  change(x, 1, COUNT, 4);
  copy_file(x);
  ask_for_salvage(x);
  x->file->length = record_of(x->file, x->file->length - 1);
  assert_opens(x, COUNT - 1);
  assert_true(has_logged(x, "salvage drops bytes") && has_logged(x, "given out again"));
  memset(x->file->data, 0, WAL_HEADER_BYTES);
  assert_opens(x, COUNT - 1);
  assert_true(has_logged(x, "whether its end is missing") && has_logged(x, "given out again"));
}

TEST_WITH(other_files_are_not_salvaged, struct fixture *x)
{
  ask_for_salvage(x);
  assert_int_equal(bytes_append_slice(x->file, SLICE("HEARSAY\n\6\0\0\0\x23\x4a\xdc\xab")), 0);
  assert_refused(&x->r, &x->files, "its format is version 6");
  x->file->length = 0;
  assert_int_equal(bytes_append_slice(x->file, SLICE("my notes, which are longer than a header")),
                   0);
  assert_refused(&x->r, &x->files, "it is not a log");
}

TEST_WITH(an_empty_file_is_refused, struct fixture *x)
{
  assert_refused(&x->r, &x->files, "it is empty, so its data is gone. Restore a backup");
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
  open_log(x);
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
    char header[WAL_HEADER_BYTES];
    wal_encode_header(header);
    assert_int_equal(bytes_append(x->file, header, sizeof header), 0);
    assert_int_equal(wal_encode(x->file, &first, x->file->length), 0);
    assert_int_equal(wal_encode(x->file, &cases[i].record, x->file->length), 0);
    assert_refused(&x->r, &x->files, cases[i].why);
  }
}

/* --- formats 3 and 4 ------------------------------------------------------------ */

static void add_old_record(struct bytes *file, const struct log_record *r, uint64_t synced)
{
  const uint64_t length = OLD_RECORD_BYTES + r->key.length + r->value.length, at = file->length;
  const uint64_t words[] = {at, length << 32, synced, (uint64_t)r->offset,
                            (uint64_t)r->kind << 32 | r->key.length};
  char text[sizeof words];
  for (size_t i = 0; i < sizeof text; i++)
    text[i] = (char)(words[i / 8] >> i % 8 * 8);
  assert_int_equal(bytes_append(file, text + 8, OLD_RECORD_BYTES), 0);
  assert_int_equal(bytes_append_slice(file, r->key), 0);
  assert_int_equal(bytes_append_slice(file, r->value), 0);
  const uint32_t crc = crc32c(crc32c(0, text, 8), file->data + at + 4, length - 4);
  for (size_t i = 0; i < 4; i++)
    file->data[at + i] = (char)(crc >> 8 * i);
}

/* It was synced after every fourth change. */
static void write_format_4(struct fixture *x)
{
  static const struct log_record mark = {.kind = (enum log_kind)4};
  x->file->length = 0;
  assert_int_equal(bytes_append_slice(x->file, SLICE("HEARSAY\n\4\0\0\0\xa2\x69\xbb\x14")), 0);
  for (size_t number = 1, synced = 0; number <= COUNT; number++) {
    const struct log_record record = recovery_change((int)number);
    add_old_record(x->file, &record, synced);
    if (number % 4 == 0) {
      synced = x->file->length;
      add_old_record(x->file, &mark, synced);
    }
  }
}

TEST_WITH(format_4_is_converted, struct fixture *x)
{
  write_format_4(x);
  assert_survives_each_step(&x->r, &x->files, COUNT);
  assert_int_equal(x->r.disk.disk.files->content.data[8], WAL_VERSION);
  try_every_byte(x, x->file->length - OLD_RECORD_BYTES, COUNT);
}

TEST_WITH(format_4_is_salvaged_without_its_header, struct fixture *x)
{
  write_format_4(x);
  memset(x->file->data, 'x', WAL_SLOTS_AT);
  ask_for_salvage(x);
  assert_opens(x, COUNT);
}

/* First a conversion finds no room, and then a torn tail. */
TEST_WITH(a_log_opens_on_a_full_disk_and_is_written_later, struct fixture *x)
{
  write_format_4(x);
  for (int count = COUNT; count < COUNT + 2; count++) {
    recovery_put(&x->r, &x->files, 1);
    x->r.disk.refused = "append";
    open_log(x);
    recovery_apply(x->r.log, count + 1, count + 1);
    assert_true(recovery_has(&x->r, count + 1));
    assert_int_equal(durable_sync(&x->r.durable, &x->r.e), -1);
    assert_non_null(strstr(x->r.e.text, "log is read-only until"));
    assert_int_equal(durable_rewrite(&x->r.durable), -1);
    assert_files(&x->r, &x->files);
    x->r.disk.refused = NULL;
    assert_int_equal(durable_sync(&x->r.durable, &x->r.e), 0);
    flaky_pass(&x->r.disk, FLAKY_SYNC_US);
    assert_int_equal(x->r.durable.wal.durable, 1);
    open_log(x);
    assert_true(recovery_has(&x->r, count + 1));
    copy_file(x);
    assert_int_equal(bytes_append_slice(x->file, SLICE("torn")), 0);
  }
  assert_kept(&x->r, SLICE("torn"));
}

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
    add_old_record(x->file, &record, synced);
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
  assert_logged(&x->r.node, "log: converted from format 3 to format 5");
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
    memset(x->file->data + lost, 0, OLD_RECORD_BYTES);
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

/* Opens a copy of the log that has lost its bytes from `at` on. */
static void try_loss(struct fixture *x, enum loss loss, size_t at)
{
  struct files lost = {0};
  struct bytes *file = files_get(&lost, "log");
  assert_int_equal(bytes_append(file, x->file->data, at), 0);
  for (size_t i = at; i < x->file->length && loss != LOSS_CUT; i++)
    assert_int_equal(bytes_append_byte(file, (char)(loss == LOSS_ZEROED ? 0 : ~x->file->data[i])),
                     0);
  assert_refused(&x->r, &lost, "cannot use log: ");
  files_free(&lost);
}

/* Whatever end the log loses, the node refuses it and changes nothing. */
static void try_every_loss(struct fixture *x)
{
  recovery_close(&x->r);
  copy_file(x);
  for (int loss = 0; loss < LOSSES; loss++)
    for (size_t at = loss == LOSS_CUT; at < x->file->length; at++) /* an empty file opens */
      try_loss(x, (enum loss)loss, at);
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

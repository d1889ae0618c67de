/* Logs of format 2: their conversion, and files that are damaged or missing. */
#include "unit.h"

#include "base/crc32c.h"
#include "recovery_fixture.h"
#include "store/segments.h"

enum { COUNT = 16, SEAL = 4 };
enum kind { MARK, APPENDED, COMPACTED };

struct fixture {
  struct recovery_fixture r;
  struct files files;
  struct bytes *file; /* the one that is being written */
  uint64_t sequence;  /* of the last record */
  uint64_t synced;
  size_t last; /* the position of the last record */
};

static void put(struct bytes *to, uint64_t value, int bytes)
{
  for (int i = 0; i < bytes; i++)
    assert_int_equal(bytes_append_byte(to, (char)(value >> 8 * i)), 0);
}

static void add_file(struct fixture *x, const char *name, enum kind kind, uint64_t number)
{
  struct bytes *f = x->file = files_get(&x->files, name);
  assert_int_equal(bytes_append_slice(f, SLICE("HEARSAY\n\2\0\0\0")), 0);
  put(f, 0x1122334455667788 + number, 8);
  put(f, crc32c(0, f->data, 20), 4);
  put(f, kind, 4);
  put(f, number, 8);
  put(f, crc32c(0, f->data, 36), 4);
}

static void add_record(struct fixture *x, struct log_record r)
{
  struct bytes body = {0};
  x->sequence++;
  put(&body, 32 + r.key.length + r.value.length, 4);
  put(&body, r.key.length, 4);
  put(&body, r.kind, 1);
  put(&body, x->sequence - 1 - x->synced, 3);
  put(&body, x->sequence, 8);
  put(&body, (uint64_t)r.offset, 8);
  assert_int_equal(bytes_append_slice(&body, r.key) + bytes_append_slice(&body, r.value), 0);
  x->last = x->file->length;
  put(x->file, crc32c(crc32c(0, x->file->data + 12, 8), body.data, body.length), 4);
  assert_int_equal(bytes_append_slice(x->file, bytes_slice(&body)), 0);
  bytes_free(&body);
}

static void add_changes(struct fixture *x, int from, int to)
{
  for (int number = from; number <= to; number++)
    add_record(x, recovery_change(number));
}

/* A compaction leaves a gap in the sequence. */
static void add_seal(struct fixture *x, int64_t next, uint64_t gap)
{
  struct bytes value = {0};
  put(&value, x->sequence + 2 + gap, 8);
  add_record(x, (struct log_record){(enum log_kind)SEAL, next, SLICE(""), bytes_slice(&value)});
  x->sequence += gap;
  bytes_free(&value);
}

/* Segment 1 is compacted, and has replaced 2 to 8. Segment 11 is ready, without records. The last
 * record that says anything about a sync knows of change 10. */
static void begin(struct fixture *x)
{
  *x = (struct fixture){0};
  recovery_begin(&x->r);
  add_file(x, "log", MARK, 0);
  add_file(x, "log+1", COMPACTED, 1);
  add_changes(x, 1, 7);
  add_seal(x, 9, 20);
  x->synced = x->sequence;
  add_file(x, "log+9", APPENDED, 9);
  add_changes(x, 8, 10);
  x->synced = x->sequence;
  add_changes(x, 11, 12);
  add_seal(x, 10, 0);
  add_file(x, "log+11", APPENDED, 11);
  add_file(x, "log+10", APPENDED, 10);
  add_changes(x, 13, COUNT);
}

static void end(struct fixture *x)
{
  files_free(&x->files);
  recovery_end(&x->r);
}

static void assert_opens(struct fixture *x, int count)
{
  recovery_put(&x->r, &x->files, 1);
  if (recovery_try(&x->r) != 0)
    fail_msg("%s", x->r.e.text);
  assert_true(recovery_has(&x->r, count));
}

TEST_WITH(it_is_converted, struct fixture *x)
{
  assert_opens(x, COUNT);
  assert_logged(&x->r.node, "log: converted from format 2 to format 5");
  recovery_apply(x->r.log, COUNT + 1, COUNT + 1);
  assert_int_equal(recovery_try(&x->r), 0);
  assert_true(recovery_has(&x->r, COUNT + 1));
}

TEST_WITH(a_kill_or_failure_at_each_step_loses_nothing, struct fixture *x)
{
  assert_survives_each_step(&x->r, &x->files, COUNT);
}

TEST_WITH(leftovers_of_a_compaction_do_not_count, struct fixture *x)
{
  add_file(x, "log+2", APPENDED, 2);
  add_changes(x, 30, 31);
  add_file(x, "log+new", COMPACTED, 9);
  assert_survives_each_step(&x->r, &x->files, COUNT);
}

TEST_WITH(a_torn_tail_is_kept, struct fixture *x)
{
  for (x->file->length--; x->file->length > x->last; x->file->length--) {
    assert_opens(x, COUNT - 1);
    assert_kept(&x->r, (struct slice){x->file->data + x->last, x->file->length - x->last});
  }
  x->file->length += 10;
  assert_survives_each_step(&x->r, &x->files, COUNT - 1);
}

/* A power loss has taken the seal of segment 9, but not the records of segment 10. */
TEST_WITH(a_torn_tail_may_span_segments, struct fixture *x)
{
  struct bytes *f = files_get(&x->files, "log+9");
  memset(f->data + f->length - 40, 0, 40);
  assert_opens(x, 12);
  f->length -= 40;
  assert_opens(x, 12);
  assert_kept(&x->r, bytes_slice(x->file));
  x->synced = x->sequence;
  add_changes(x, COUNT + 1, COUNT + 1);
  assert_refused(&x->r, &x->files, "cannot use log+9: the record at byte");
}

TEST_WITH(every_byte, struct fixture *x)
{
  for (size_t i = 0; i < x->files.count; i++) {
    struct bytes *f = &x->files.contents[i];
    for (size_t at = 0; at < f->length; at++) {
      f->data[at] ^= 0x10;
      if (strcmp(x->files.names[i], "log+11") == 0) {
        assert_opens(x, COUNT);
      } else if (f == x->file && at >= x->last) {
        assert_opens(x, COUNT - 1);
        assert_kept(&x->r, (struct slice){f->data + x->last, f->length - x->last});
      } else {
        assert_refused(&x->r, &x->files, "byte");
        assert_non_null(strstr(x->r.e.text, x->files.names[i]));
      }
      f->data[at] ^= 0x10;
    }
  }
}

TEST_WITH(every_length_of_what_was_synced, struct fixture *x)
{
  for (size_t i = 0; i < 2; i++) { /* the mark, and the compacted segment */
    struct bytes *f = &x->files.contents[i];
    size_t length = f->length;
    for (f->length = 0; f->length < length; f->length++)
      assert_refused(&x->r, &x->files, "byte");
  }
}

TEST_WITH(every_missing_file, struct fixture *x)
{
  static const char *const names[] = {"log", "log+1", "log+9", "log+10"};
  for (size_t i = 0; i < COUNT_OF(names); i++) {
    char *name = x->files.names[files_get(&x->files, names[i]) - x->files.contents];
    name[0] = 'x';
    assert_refused(&x->r, &x->files, "missing");
    name[0] = 'l';
  }
}

TEST_WITH(a_segment_under_another_name, struct fixture *x)
{
  struct bytes *a = files_get(&x->files, "log+9"), b = *x->file;
  *x->file = *a;
  *a = b;
  assert_refused(&x->r, &x->files, "cannot use log+9: its header is that of another file");
}

/* The old program made the first segment before the mark. */
TEST_WITH(a_log_that_was_about_to_be_made, struct fixture *x)
{
  files_free(&x->files);
  (void)files_get(&x->files, "log");
  add_file(x, "log+1", APPENDED, 1);
  assert_int_equal(x->file->length, SEGMENTS_HEADER_BYTES);
  assert_opens(x, 0);
}

/* The steps of a rewrite, on a flaky disk. */
#include "unit.h"

#include "failing_alloc.h"
#include "recovery_fixture.h"
#include "store/rewrite.h"

enum { CHANGES = 20 };

struct fixture {
  struct recovery_fixture r;
  struct wal *wal;
};

static void open_log(struct fixture *x)
{
  if (recovery_try(&x->r) != 0)
    fail_msg("%s", x->r.e.text);
}

/* Starts over with a log whose changes are not synced. */
static void fill(struct fixture *x, uint64_t seed)
{
  recovery_put(&x->r, &(struct files){0}, seed);
  x->r.disk.capacity = 4000000;
  open_log(x);
  recovery_apply(x->r.log, 1, CHANGES);
}

static void begin(struct fixture *x)
{
  recovery_begin(&x->r);
  x->wal = &x->r.durable.wal;
  fill(x, 1);
}

static void end(struct fixture *x)
{
  recovery_end(&x->r);
}

static struct file *new_file(struct fixture *x)
{
  struct file *file = recovery_file(x->r.node.node, SLICE("log"), "+new", &x->r.e);
  assert_non_null(file);
  return file;
}

static void pass_syncs(struct fixture *x, int64_t count)
{
  flaky_pass(&x->r.disk, count * FLAKY_SYNC_US);
}

static int rewrite_in_steps(struct wal *w, struct file *file)
{
  w->rewrite.max_step_bytes = 200;
  return rewrite_begin(w, file);
}

static int (*const ways[])(struct wal *w, struct file *file) = {rewrite_now, rewrite_in_steps};

TEST_WITH(keeps_only_the_live_records_and_makes_them_durable, struct fixture *x)
{
  for (uint64_t seed = 0; seed < 20; seed++) {
    fill(x, seed);
    assert_true(x->wal->current.bytes > wal_live_bytes(x->wal));
    error_set(&x->wal->given_up, "an earlier failure");
    assert_int_equal(ways[seed % 2](x->wal, new_file(x)), 0);
    pass_syncs(x, 10);
    assert_int_equal(x->wal->state, WAL_IDLE);
    assert_string_equal(x->wal->given_up.text, "");
    assert_int_equal(x->wal->current.bytes, wal_live_bytes(x->wal));
    assert_int_equal(x->wal->durable, CHANGES);
    assert_true(recovery_has(&x->r, CHANGES));
    recovery_close(&x->r);
    flaky_crash(&x->r.disk);
    open_log(x);
    assert_true(recovery_has(&x->r, CHANGES));
    assert_int_equal(x->wal->current.bytes, wal_live_bytes(x->wal));
  }
}

TEST_WITH(goes_through_its_states, struct fixture *x)
{
  assert_int_equal(wal_sync(x->wal, &x->r.e), 0);
  pass_syncs(x, 1);
  assert_int_equal(rewrite_in_steps(x->wal, new_file(x)), 0);
  assert_int_equal(x->wal->rewrite.first_end, x->wal->current.bytes);
  assert_int_equal(x->wal->state, WAL_COPIES);
  for (int steps = 0; x->wal->state == WAL_COPIES; steps++) {
    assert_true(steps < 10);
    assert_int_equal(x->wal->rewrite.next.noted, WAL_HEADER_BYTES);
    pass_syncs(x, 1);
  }
  assert_int_equal(x->wal->state, WAL_SWITCHES);
  const uint64_t synced = x->wal->rewrite.next.bytes;
  assert_int_equal(x->wal->rewrite.next.noted, synced);
  recovery_apply(x->r.log, CHANGES + 1, CHANGES + 1);
  pass_syncs(x, 1);
  assert_int_equal(x->wal->state, WAL_RENAMES);
  assert_int_equal(x->wal->current.noted, synced);
  assert_int_equal(x->wal->rewrite.first_end, x->wal->current.bytes);
  pass_syncs(x, 1);
  assert_int_equal(x->wal->state, WAL_IDLE);
  assert_int_equal(x->wal->durable, CHANGES + 1);
}

/* The last changes reach the new file after its sync, so a crash may keep any prefix of them. */
TEST_WITH(a_crash_after_the_rename_leaves_a_state_that_the_log_once_had, struct fixture *x)
{
  enum { LAST = 50 };
  struct files files = {0};
  struct bytes *content = files_get(&files, "log");
  assert_int_equal(rewrite_begin(x->wal, new_file(x)), 0);
  const uint64_t synced = x->wal->rewrite.next.bytes;
  recovery_apply(x->r.log, CHANGES + 1, LAST);
  pass_syncs(x, 1);
  assert_int_equal(x->wal->state, WAL_RENAMES);
  assert_true(recovery_has(&x->r, LAST));
  const struct slice whole = disk_content(&x->r.disk.disk, SLICE("log"));
  assert_int_equal(bytes_append(content, whole.data, whole.length), 0);
  for (int count = LAST; content->length >= synced; content->length -= WAL_RECORD_BYTES) {
    recovery_put(&x->r, &files, 1);
    open_log(x);
    while (!recovery_has(&x->r, count))
      if (--count < CHANGES)
        fail_msg("the first %zu bytes are no prefix of the changes", content->length);
  }
  files_free(&files);
}

static void append_kilobytes(struct fixture *x, int count)
{
  static const char value[1000] = "";
  for (int i = 0; i < count; i++)
    assert_true(log_append(x->r.log, SLICE("k"), (struct slice){value, sizeof value}) >= 0);
}

TEST_WITH(each_step_doubles_and_adds_four_times_the_growth, struct fixture *x)
{
  static const uint64_t expected[] = {32 << 10, (64 << 10) + 40000, 128 << 10};
  uint64_t copied = 0;
  append_kilobytes(x, 400);
  assert_int_equal(rewrite_begin(x->wal, new_file(x)), 0);
  append_kilobytes(x, 10);
  for (size_t i = 0; i < COUNT_OF(expected); i++) {
    assert_in_range(x->wal->rewrite.copied - copied, expected[i], expected[i] + 3000);
    copied = x->wal->rewrite.copied;
    pass_syncs(x, 1);
  }
}

TEST_WITH(syncs_go_on_after_a_rewrite_has_ended_one, struct fixture *x)
{
  assert_int_equal(wal_sync(x->wal, &x->r.e), 0);
  assert_int_equal(rewrite_now(x->wal, new_file(x)), 0);
  recovery_apply(x->r.log, CHANGES + 1, CHANGES + 1);
  assert_int_equal(wal_sync(x->wal, &x->r.e), 0);
  pass_syncs(x, 1);
  assert_int_equal(x->wal->durable, CHANGES + 1);
}

TEST_WITH(reads_no_bytes_that_it_had_cached_from_the_old_file, struct fixture *x)
{
  struct reader *reader = &x->wal->reader;
  assert_int_equal(wal_flush(x->wal, &x->r.e), 0);
  reader_reset(reader);
  *reader = reader_of(x->wal->current.file);
  assert_non_null(reader_get(reader, 0, (size_t)reader->end));
  assert_int_equal(rewrite_now(x->wal, new_file(x)), 0);
  assert_false(reader_has(reader, WAL_HEADER_BYTES, 1));
  assert_true(recovery_has(&x->r, CHANGES));
}

/* --- failures ----------------------------------------------------------------------- */

static void assert_given_up(struct fixture *x, const char *why)
{
  if (strstr(x->wal->given_up.text, why) == NULL)
    fail_msg("expected \"%s\" in: %s", why, x->wal->given_up.text);
  assert_int_equal(x->wal->state, WAL_IDLE);
  assert_int_equal(disk_content(&x->r.disk.disk, SLICE("log+new")).length, 0);
  assert_true(recovery_has(&x->r, CHANGES));
}

TEST_WITH(gives_up_at_any_failure_before_the_rename, struct fixture *x)
{
  for (size_t way = 0; way < COUNT_OF(ways); way++)
    for (long at = 1, is_renamed = 0; !is_renamed; at++) {
      fill(x, 1);
      struct file *file = new_file(x);
      x->r.disk.flaw = FLAW_ONCE;
      x->r.disk.at = x->r.disk.calls + at;
      (void)ways[way](x->wal, file);
      pass_syncs(x, 10);
      is_renamed = x->wal->side;
      assert_non_null(x->r.disk.failing);
      if (is_renamed) /* the first call after the rename makes the name durable */
        assert_string_equal(x->r.disk.failing, way == 0 ? "flush" : "sync");
      const int is_file_broken =
        strcmp(x->r.disk.failing, "flush") == 0 || strcmp(x->r.disk.failing, "end a sync") == 0;
      if (!is_file_broken) /* a broken file cannot be emptied */
        assert_given_up(x, x->r.disk.failing);
      assert_non_null(strstr(x->wal->given_up.text, x->r.disk.failing));
    }
}

TEST_WITH(never_renames_a_file_that_is_not_synced, struct fixture *x)
{
  x->r.disk.refused = "flush";
  assert_int_equal(rewrite_now(x->wal, new_file(x)), -1);
  assert_int_equal(x->wal->side, 0);
}

TEST_WITH(never_renames_a_file_whose_header_lacks_its_length, struct fixture *x)
{
  x->r.disk.refused = "overwrite";
  assert_int_equal(rewrite_now(x->wal, new_file(x)), -1);
  assert_given_up(x, "cannot overwrite");
}

TEST_WITH(loses_no_record_for_lack_of_memory, struct fixture *x)
{
  for (long n = 0, is_done = 0; !is_done; n++) {
    struct file *file = new_file(x);
    failing_alloc_after(n);
    is_done = rewrite_now(x->wal, file) == 0;
    failing_alloc_off();
    assert_true(recovery_has(&x->r, CHANGES));
  }
}

TEST_WITH(gives_up_when_a_sync_of_the_log_has_failed, struct fixture *x)
{
  assert_int_equal(rewrite_in_steps(x->wal, new_file(x)), 0);
  error_set(&x->wal->failure, "cannot sync the log");
  pass_syncs(x, 1);
  assert_given_up(x, "cannot sync the log");
}

static void count_call(void *ctx)
{
  ++*(int *)ctx;
}

TEST_WITH(tells_its_owner_when_it_gives_up_in_the_background, struct fixture *x)
{
  static int calls;
  assert_int_equal(rewrite_in_steps(x->wal, new_file(x)), 0);
  x->wal->changed = count_call;
  x->wal->ctx = &calls;
  x->r.disk.refused = "overwrite";
  pass_syncs(x, 10);
  assert_given_up(x, "cannot overwrite");
  assert_int_equal(calls, 1);
}

static int report_move(struct file *file, struct error *e)
{
  (void)file;
  error_set(e, "its folder was moved");
  return 1;
}

TEST_WITH(does_not_replace_a_file_that_was_moved, struct fixture *x)
{
  static struct file_vtable moved;
  moved = *x->wal->current.file->vtable;
  moved.verify = report_move;
  x->wal->current.file->vtable = &moved;
  assert_int_equal(rewrite_now(x->wal, new_file(x)), -1);
  assert_given_up(x, "its folder was moved");
}

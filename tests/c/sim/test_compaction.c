/* The size of a log's file, also on a small disk. */
#include "unit.h"

#include "recovery_fixture.h"
#include "store/compaction.h"

#include <stdlib.h>

struct fixture {
  struct recovery_fixture r;
  struct wal *wal;
};

static void open_log(struct fixture *x)
{
  if (recovery_try(&x->r) != 0)
    fail_msg("%s", x->r.e.text);
}

static void begin(struct fixture *x)
{
  recovery_begin(&x->r);
  x->wal = &x->r.durable.wal;
  open_log(x);
}

static void end(struct fixture *x)
{
  recovery_end(&x->r);
}

static int read_key(const struct log *l, struct slice key)
{
  struct bytes text = {0};
  struct entries_range range;
  const int result =
    log_read(l, key, (struct log_query){0, INT64_MAX, SIZE_MAX, SIZE_MAX}, &text, &range);
  bytes_free(&text);
  return result;
}

enum { MAX_VALUE_BYTES = 300000 };

static void append_and_trim(struct fixture *x, size_t bytes, int64_t kept)
{
  static const char value[MAX_VALUE_BYTES] = "";
  const int64_t offset = log_append(x->r.log, SLICE("key"), (struct slice){value, bytes});
  assert_true(offset >= 0);
  assert_true(log_trim(x->r.log, SLICE("key"), offset < kept ? 0 : offset + 1 - kept) >= 0);
}

/* Each run has its own size of entries, and restarts and lets syncs end always, often or never. */
TEST_WITH(the_file_stays_within_a_multiple_of_its_live_bytes, struct fixture *x)
{
  static const size_t sizes[] = {2000, 40000, MAX_VALUE_BYTES};
  for (uint64_t seed = 0; seed < 18; seed++) {
    const size_t size = sizes[seed % 3];
    const uint64_t restart_gap = seed / 3 % 2 == 0 ? 500000 / size + 1 : 0, pass_gap = seed / 6 * 9;
    const int64_t kept = seed % 2 == 0 ? 1 : (int64_t)(2000000 / size);
    const uint64_t live = (uint64_t)(kept + 1) * (size + 27) + 67;
    struct rng r;
    rng_init(&r, seed, "sizes");
    recovery_put(&x->r, &(struct files){0}, seed);
    open_log(x);
    for (size_t written = 0; written < 30000000; written += size) {
      append_and_trim(x, size - (size_t)rng_below(&r, size / 8), kept);
      assert_true(wal_live_bytes(x->wal) <= live);
      assert_true(x->wal->current.bytes <= 4 * live + 3 * (uint64_t)COMPACTION_SLACK_BYTES);
      if (pass_gap > 0 && rng_below(&r, pass_gap) == 0)
        flaky_pass(&x->r.disk, FLAKY_SYNC_US);
      if (restart_gap > 0 && rng_below(&r, restart_gap) == 0) {
        open_log(x);
        assert_true(x->wal->current.bytes <= 2 * live + COMPACTION_SLACK_BYTES);
      }
    }
    flaky_pass(&x->r.disk, 100 * (int64_t)FLAKY_SYNC_US);
    assert_true(x->wal->current.bytes <= 2 * live + COMPACTION_SLACK_BYTES);
    assert_int_equal(log_total(x->r.log), kept);
    assert_int_equal(read_key(x->r.log, SLICE("key")), 0);
  }
}

TEST_WITH(live_bytes_are_those_of_a_compacted_file, struct fixture *x)
{
  for (int number = 1; number < 1200; number += 100) {
    recovery_apply(x->r.log, number, number + 99);
    assert_int_equal(durable_rewrite(&x->r.durable), 0);
    flaky_pass(&x->r.disk, 10 * (int64_t)FLAKY_SYNC_US);
    assert_int_equal(wal_live_bytes(x->wal), x->wal->current.bytes);
  }
}

TEST_WITH(a_large_trim_does_not_block_appends, struct fixture *x)
{
  for (int i = 0; i < 300; i++)
    append_and_trim(x, 100000, 1000);
  for (int i = 0; i < 60; i++)
    append_and_trim(x, 100000, 1);
  assert_int_equal(x->wal->state, WAL_COPIES);
  assert_int_equal(x->wal->side, 0);
}

TEST_WITH(a_disk_with_40_percent_live_bytes_never_fills, struct fixture *x)
{
  for (int pass_gap = 1; pass_gap <= 10000; pass_gap *= 100) {
    recovery_put(&x->r, &(struct files){0}, 1);
    x->r.disk.capacity = 4000000;
    open_log(x);
    for (int i = 1; i <= 2000; i++) {
      append_and_trim(x, 4000, 400);
      assert_string_equal(x->wal->refusal.text, "");
      assert_string_equal(x->wal->given_up.text, "");
      if (i % pass_gap == 0)
        flaky_pass(&x->r.disk, FLAKY_SYNC_US);
    }
  }
}

TEST_WITH(garbage_leaves_most_of_a_small_disk_to_other_logs, struct fixture *x)
{
  x->r.disk.capacity = 4000000;
  for (int i = 0; i < 1000; i++) {
    append_and_trim(x, 10000, 1);
    flaky_pass(&x->r.disk, 10 * (int64_t)FLAKY_SYNC_US);
    assert_true(x->wal->current.bytes < x->r.disk.capacity / 4);
  }
}

TEST_WITH(a_disk_that_other_logs_fill_too_keeps_room_for_a_copy, struct fixture *x)
{
  for (uint64_t others = 20000; others <= 100000; others += 10000) {
    recovery_put(&x->r, &(struct files){0}, 1);
    x->r.disk.capacity = 4000000;
    open_log(x);
    const int side = x->wal->side;
    while (x->wal->side == side) {
      assert_true(x->r.disk.capacity > x->wal->current.bytes + others);
      x->r.disk.capacity -= others;
      append_and_trim(x, 1000, 1);
      flaky_pass(&x->r.disk, 10 * (int64_t)FLAKY_SYNC_US);
    }
  }
}

TEST_WITH(a_disk_that_reports_no_room_but_takes_writes_is_compacted, struct fixture *x)
{
  x->r.disk.capacity = x->r.disk.reserve = 1000000;
  for (int i = 0; i < 20000; i++) {
    append_and_trim(x, 100, 1);
    assert_string_equal(x->wal->refusal.text, "");
    flaky_pass(&x->r.disk, FLAKY_SYNC_US);
    assert_true(i < 1000 || !x->r.durable.lacks_room);
  }
}

TEST_WITH(a_failed_compaction_is_tried_again_before_the_disk_is_full, struct fixture *x)
{
  for (uint64_t seed = 0; seed < 10; seed++) {
    struct rng r;
    rng_init(&r, seed, "sizes");
    recovery_put(&x->r, &(struct files){0}, seed);
    x->r.disk.capacity = 2000000;
    open_log(x);
    x->r.disk.refused = "rename";
    for (int i = 0; i < 300; i++) {
      append_and_trim(x, 1 + (size_t)rng_below(&r, 20000), 10);
      flaky_pass(&x->r.disk, 10 * (int64_t)FLAKY_SYNC_US);
      assert_string_equal(x->wal->refusal.text, "");
      if (x->wal->given_up.text[0] != '\0')
        x->r.disk.refused = NULL;
    }
    assert_logged(&x->r.node, "cannot compact: ");
  }
}

TEST_WITH(a_full_disk_names_the_room_that_is_enough, struct fixture *x)
{
  for (int i = 0; i < 150; i++)
    append_and_trim(x, 4000, 100);
  x->r.disk.capacity = x->wal->current.bytes;
  open_log(x);
  assert_logged(&x->r.node, "cannot compact log: there is no room for a copy; free ");
  assert_int_equal(durable_rewrite(&x->r.durable), -1);
  assert_non_null(strstr(x->wal->given_up.text, "the disk is full; free "));
  append_and_trim(x, 4000, 100);
  assert_int_equal(durable_sync(&x->r.durable, &x->r.e), -1);
  const char *advice = strstr(x->r.e.text, "; free ");
  assert_non_null(advice);
  const uint64_t missing = strtoull(advice + strlen("; free "), NULL, 10);
  assert_in_range(missing, 400000, 430000);
  x->r.disk.capacity += missing;
  assert_int_equal(durable_sync(&x->r.durable, &x->r.e), 0);
  assert_int_equal(x->wal->durable, x->wal->last);
  assert_int_equal(x->wal->current.bytes, wal_live_bytes(x->wal));
  recovery_close(&x->r);
  flaky_crash(&x->r.disk);
  open_log(x);
  assert_int_equal(log_key(x->r.log, SLICE("key")).last, 150);
}

/* A log on a flaky disk, beside one in memory. The disk has no cache, so reads reach the file. */
#include "unit.h"

#include "failing_alloc.h"
#include "recovery_fixture.h"
#include "store/reader.h"
#include "store/rewrite.h"
#include "store/wal_file.h"

#include <stdio.h>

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

static void sync_all(struct fixture *x)
{
  assert_int_equal(wal_sync(x->wal, &x->r.e), 0);
  flaky_pass(&x->r.disk, FLAKY_SYNC_US);
  assert_int_equal(x->wal->durable, x->wal->last);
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

/* --- the model ---------------------------------------------------------------------- */

static void compare(struct fixture *x, const struct log *model, struct slice key,
                    struct log_query query)
{
  struct bytes texts[2] = {{0}};
  struct entries_range wanted, found;
  assert_int_equal(log_read(model, key, query, &texts[0], &wanted), 0);
  assert_int_equal(log_read(x->r.log, key, query, &texts[1], &found), 0);
  assert_slice_equal(found.text, wanted.text);
  assert_int_equal(found.count, wanted.count);
  assert_int_equal(found.next, wanted.next);
  const struct log_key a = log_key(model, key), b = log_key(x->r.log, key);
  assert_true(a.last == b.last && a.start == b.start && a.committed == b.committed);
  assert_int_equal(log_has_below(x->r.log, key, query.from), log_has_below(model, key, query.from));
  assert_int_equal(log_total(x->r.log), log_total(model));
  bytes_free(&texts[0]);
  bytes_free(&texts[1]);
}

static struct log_record draw_change(struct rng *r, uint64_t step)
{
  static char text[READER_WINDOW_BYTES + 100] = "each value is another piece of this text";
  const struct slice key = {"abc", (size_t)rng_below(r, 3)};
  const uint64_t kind = rng_below(r, 20), offset = step + rng_below(r, 40);
  if (kind < 2)
    return (struct log_record){kind == 0 ? LOG_START : LOG_COMMIT, (int64_t)step / 4, key,
                               SLICE("")};
  const size_t length = rng_below(r, 2000) == 0 ? READER_WINDOW_BYTES : 9 + (size_t)rng_below(r, 2);
  return (struct log_record){LOG_ENTRY, (int64_t)offset, key, {text + offset % 30, length}};
}

/* Now and then it syncs, compacts, fills the disk, or cuts the power. */
static void disturb(struct fixture *x, struct rng *r)
{
  const uint64_t kind = rng_below(r, 400);
  if (kind < 40) {
    (void)wal_sync(x->wal, &x->r.e);
  } else if (kind < 44 && x->wal->state == WAL_IDLE) {
    x->wal->rewrite.max_step_bytes = 4000;
    (void)durable_rewrite(&x->r.durable);
  } else if (kind < 70) {
    x->r.disk.refused = kind == 69 ? "append" : NULL;
  } else if (kind == 70 && x->r.disk.refused == NULL) {
    while (x->wal->durable < x->wal->last) {
      assert_int_equal(wal_sync(x->wal, &x->r.e), 0);
      flaky_pass(&x->r.disk, FLAKY_SYNC_US);
    }
    recovery_close(&x->r);
    flaky_crash(&x->r.disk);
    open_log(x);
  }
  flaky_pass(&x->r.disk, FLAKY_SYNC_US / 3);
}

TEST_WITH(behaves_like_a_log_in_memory, struct fixture *x)
{
  for (uint64_t seed = 1; seed <= 6; seed++) {
    struct log *model = log_new();
    struct rng r;
    rng_init(&r, seed, "wal");
    recovery_put(&x->r, &(struct files){0}, seed);
    open_log(x);
    for (uint64_t step = 0; step < 3000; step++) {
      const struct log_record change = draw_change(&r, step);
      x->wal->current.file->cache_bytes = seed % 2 * 500;
      assert_int_equal(recovery_make(x->r.log, &change), recovery_make(model, &change));
      disturb(x, &r);
      struct log_query query = {.from = (int64_t)rng_below(&r, step + 50)};
      query.below = query.from - 2 + (int64_t)rng_below(&r, 100);
      query.max = (size_t)rng_below(&r, 30);
      query.max_bytes = (size_t)rng_below(&r, 500);
      if (step % 100 == 99)
        query = (struct log_query){0, INT64_MAX, SIZE_MAX, SIZE_MAX};
      compare(x, model, change.key, query);
    }
    log_free(model);
  }
}

/* --- failures ----------------------------------------------------------------------- */

enum { OLD = 16, LAST = 36 };

/* Makes a log, and writes, syncs and compacts it, in spite of errors. Returns how many changes are
 * durable. */
static int work(struct fixture *x)
{
  if (recovery_try(&x->r) != 0)
    return 0;
  x->wal->rewrite.max_step_bytes = 100;
  for (int number = 1; number <= LAST; number++) {
    recovery_apply(x->r.log, number, number);
    if (number == OLD)
      (void)durable_rewrite(&x->r.durable);
    if (number % 3 == 0)
      (void)wal_sync(x->wal, &x->r.e);
    flaky_pass(&x->r.disk, FLAKY_SYNC_US * 2 / 5);
  }
  recovery_close(&x->r);
  return (int)x->wal->durable;
}

/* The disk dies or fails at each call. The first changes survive, and among them all durable ones. */
TEST_WITH(synced_changes_survive, struct fixture *x)
{
  for (int flaw = FLAW_KILL; flaw <= FLAW_FOR_GOOD; flaw++)
    for (uint64_t seed = 1; seed <= 20; seed++)
      for (long at = 1, is_hit = 1; is_hit; at++) {
        recovery_put(&x->r, &(struct files){0}, seed);
        x->r.disk.flaw = (enum flaw)flaw;
        x->r.disk.at = at;
        int count = work(x);
        is_hit = x->r.disk.calls >= at;
        assert_true(is_hit || (x->wal->side == 1 && x->wal->state == WAL_IDLE));
        flaky_crash(&x->r.disk);
        open_log(x);
        while (!recovery_has(&x->r, count))
          if (++count > LAST)
            fail_msg("flaw %d, call %ld, seed %d: a change is lost", flaw, at, (int)seed);
      }
}

TEST_WITH(a_change_without_memory_does_not_happen, struct fixture *x)
{
  for (int number = 1; number <= LAST; number++) {
    const struct log_record change = recovery_change(number);
    bytes_free(&x->wal->current.tail);
    for (long n = 0, is_done = 0; !is_done; n++) {
      failing_alloc_after(n);
      is_done = recovery_make(x->r.log, &change) != LOG_NO_MEMORY;
      failing_alloc_off();
      assert_true(recovery_has(&x->r, number - !is_done));
    }
    sync_all(x);
  }
  open_log(x);
  assert_true(recovery_has(&x->r, LAST));
}

TEST_WITH(simulated_damage_never_empties_a_log, struct fixture *x)
{
  recovery_close(&x->r);
  assert_non_null(
    disk_apply_damage(&x->r.disk.disk, (struct disk_damage){.kind = DISK_CUT_FILE}, ""));
  assert_int_equal(recovery_try(&x->r), -1);
}

TEST_WITH(damage_after_opening_is_an_error, struct fixture *x)
{
  assert_int_equal(log_append(x->r.log, SLICE("k"), SLICE("123")), 0);
  struct bytes *file = &x->r.disk.disk.files->content;
  for (size_t at = WAL_HEADER_BYTES; at < file->length; at++) {
    file->data[at] ^= 1;
    assert_int_equal(read_key(x->r.log, SLICE("k")), LOG_UNREADABLE);
    assert_int_equal(log_insert(x->r.log, SLICE("k"), 0, SLICE("123")), LOG_UNREADABLE);
    assert_string_equal(x->wal->unreadable.text, "the record at byte 40 is damaged");
    assert_int_equal(durable_rewrite(&x->r.durable), -1);
    assert_string_equal(x->wal->given_up.text, "log: the record at byte 40 is damaged");
    file->data[at] ^= 1;
  }
  file->length--;
  assert_int_equal(read_key(x->r.log, SLICE("k")), LOG_UNREADABLE);
  assert_non_null(strstr(x->wal->unreadable.text, "byte 40 is unreadable"));
  file->length++;
  assert_int_equal(read_key(x->r.log, SLICE("k")), 0);
}

/* --- costs -------------------------------------------------------------------------- */

TEST_WITH(a_synced_append_costs_one_sync, struct fixture *x)
{
  const long calls = x->r.disk.calls;
  recovery_apply(x->r.log, 1, 1);
  sync_all(x);
  assert_int_equal(x->r.disk.calls - calls, 4); /* append, sync, its end, the header */
}

TEST_WITH(a_compaction_takes_short_steps_while_syncs_go_on, struct fixture *x)
{
  int number = 2000;
  recovery_apply(x->r.log, 1, number);
  flaky_pass(&x->r.disk, 10 * (int64_t)FLAKY_SYNC_US);
  x->wal->rewrite.max_step_bytes = 1000;
  assert_int_equal(durable_rewrite(&x->r.durable), 0);
  for (; x->wal->state == WAL_COPIES; number += 50) { /* the log grows by more than a step */
    const uint64_t before = x->wal->rewrite.copied;
    recovery_apply(x->r.log, number + 1, number + 50);
    sync_all(x);
    assert_true(x->wal->rewrite.copied - before < 1000 + 4 * 1500);
  }
  assert_in_range(number, 2300, 2000 + 2000 / 3);
  flaky_pass(&x->r.disk, 2 * (int64_t)FLAKY_SYNC_US);
  assert_int_equal(x->wal->state, WAL_IDLE);
  assert_string_equal(x->wal->given_up.text, "");
  assert_true(recovery_has(&x->r, number));
}

TEST_WITH(the_index_and_a_read_keep_to_the_limit_of_memory, struct fixture *x)
{
  static const char value[1000] = "";
  for (int i = 0; i < 1000; i++)
    assert_int_equal(log_append(x->r.log, SLICE("k"), (struct slice){value, sizeof value}), i);
  x->r.node.node->limits.memory_bytes = 15000;
  open_log(x);
  assert_int_equal(read_key(x->r.log, SLICE("k")), LOG_TOO_LARGE);
  x->r.node.node->limits.memory_bytes = 10000;
  assert_int_equal(recovery_try(&x->r), -1);
  assert_non_null(strstr(x->r.e.text, "its index takes over 20000 bytes"));
}

/* When a log is compacted: the decision as a table, and the facts from a file that only has a size.
 * sim/test_compaction.c has the effects on a disk. */
#include "unit.h"

#include "store/compaction.h"

/* --- deciding ------------------------------------------------------------------------- */

/* The thresholds for 480,000 live bytes. */
enum {
  LIVE = 480000,
  WORTHWHILE = 60000 + 4096,
  COPY = LIVE + 4096,
  URGENT_ROOM = LIVE + 30000 + 65536,
  LOW_ROOM = LIVE + 160000 + 4 * 65536,
  SLACK = COMPACTION_SLACK_BYTES,
  SOME = 100000,    /* garbage that is worthwhile, and less than the live bytes */
  PLENTY = 1 << 30, /* room */
};

struct row {
  const char *name;
  enum compaction_need need;
  uint64_t garbage_bytes, room_bytes;
  struct compaction_facts others;
};

static const struct row rows[] = {
  {"too little to gain", COMPACTION_NOT_DUE, WORTHWHILE, 0, {0}},
  {"enough to gain", COMPACTION_NO_ROOM, WORTHWHILE + 1, 0, {0}},
  {"a sync has failed", COMPACTION_NOT_DUE, SLACK + 1, PLENTY, {.is_broken = 1}},

  {"the copy does not fit", COMPACTION_NO_ROOM, SOME, COPY - 1, {0}},
  {"the copy under way does not fit", COMPACTION_NOT_DUE, SOME, COPY - 1, {.is_under_way = 1}},
  {"no room after a failure", COMPACTION_NO_ROOM, SOME, COPY - 1, {.is_backing_off = 1}},
  {"the copy just fits", COMPACTION_URGENT, SOME, COPY, {0}},
  {"the copy under way just fits", COMPACTION_URGENT, SOME, COPY, {.is_under_way = 1}},
  {"soon after a failure", COMPACTION_NOT_DUE, SOME, COPY, {.is_backing_off = 1}},

  {"very little room", COMPACTION_URGENT, SOME, URGENT_ROOM - 1, {0}},
  {"room to work in the background", COMPACTION_DUE, SOME, URGENT_ROOM, {0}},
  {"very little for large changes", COMPACTION_URGENT, SOME, URGENT_ROOM + 1, {.largest_bytes = 1}},
  {"little room", COMPACTION_DUE, SOME, LOW_ROOM - 1, {0}},
  {"enough room", COMPACTION_NOT_DUE, SOME, LOW_ROOM, {0}},
  {"little for large changes", COMPACTION_DUE, SOME, LOW_ROOM + 7, {.largest_bytes = 1}},

  {"garbage within the slack", COMPACTION_NOT_DUE, SLACK, PLENTY, {0}},
  {"garbage beyond the slack", COMPACTION_DUE, SLACK + 1, PLENTY, {0}},
  {"unknown room", COMPACTION_DUE, SLACK + 1, UINT64_MAX, {0}},
  {"a quarter of the room", COMPACTION_NOT_DUE, 500000, 2000000, {0}},
  {"over a quarter of the room", COMPACTION_DUE, 500001, 2000000, {0}},
  {"few records", COMPACTION_NOT_DUE, LIVE + 1, PLENTY, {.live_records = 50, .records = 1100}},
  {"many records", COMPACTION_DUE, LIVE + 1, PLENTY, {.live_records = 50, .records = 1101}},
  {"many records, but half is live", COMPACTION_NOT_DUE, LIVE, PLENTY, {.records = 1101}},

  {"one is under way",
   COMPACTION_NOT_DUE,
   SLACK + 1,
   PLENTY,
   {.is_under_way = 1, .peak_bytes = LIVE, .appended_bytes = LIVE + SLACK}},
  {"appends outrun it",
   COMPACTION_URGENT,
   SOME,
   PLENTY,
   {.is_under_way = 1, .peak_bytes = LIVE, .appended_bytes = LIVE + SLACK + 1}},
};

TEST(decides_from_the_facts_alone)
{
  for (size_t i = 0; i < COUNT_OF(rows); i++) {
    struct compaction_facts facts = rows[i].others;
    facts.live_bytes = LIVE;
    facts.garbage_bytes = rows[i].garbage_bytes;
    facts.room_bytes = rows[i].room_bytes;
    if (compaction_decide(&facts) != rows[i].need)
      fail_msg("%s: got %d", rows[i].name, (int)compaction_decide(&facts));
  }
}

/* --- observing ------------------------------------------------------------------------ */

enum { MEASURE_BYTES = 32 << 10 };

/* A log with one entry, and SOME bytes of garbage. */
struct fixture {
  struct file file; /* must be first */
  uint64_t room_bytes;
  struct wal wal;
  struct compaction compaction;
};

static uint64_t room(struct file *file)
{
  return ((struct fixture *)file)->room_bytes;
}

static void grow(struct fixture *x, uint64_t bytes)
{
  x->wal.current.bytes += bytes;
  x->wal.current.tail_at += bytes;
}

static struct compaction_facts observe(struct fixture *x, uint64_t grown_bytes)
{
  grow(x, grown_bytes);
  return compaction_observe(&x->compaction, &x->wal);
}

static void begin(struct fixture *x)
{
  static const struct file_vtable vtable = {.room = room};
  *x = (struct fixture){.file.vtable = &vtable, .room_bytes = PLENTY};
  x->wal.log = log_new();
  assert_int_equal(log_append(x->wal.log, SLICE("key"), SLICE("12345")), 0);
  x->wal.current = (struct wal_file){.file = &x->file, .version = WAL_VERSION};
  grow(x, wal_live_bytes(&x->wal) + SOME);
}

static void end(struct fixture *x)
{
  log_free(x->wal.log);
}

static void fail_compaction(struct fixture *x)
{
  error_set(&x->wal.given_up, "cannot rename");
  compaction_ended(&x->compaction, &x->wal);
}

TEST_WITH(reports_the_state_of_the_log, struct fixture *x)
{
  x->wal.current.records = 7;
  struct compaction_facts facts = observe(x, 0);
  assert_int_equal(facts.live_bytes, wal_live_bytes(&x->wal));
  assert_int_equal(facts.garbage_bytes, SOME);
  assert_int_equal(facts.live_records, 1);
  assert_int_equal(facts.records, 7);
  assert_false(facts.is_under_way || facts.is_broken || facts.is_backing_off);
  x->wal.state = WAL_COPIES;
  x->wal.rewrite.first_end = x->wal.current.bytes;
  error_set(&x->wal.failure, "cannot sync");
  facts = observe(x, 30);
  assert_int_equal(facts.appended_bytes, 30);
  assert_true(facts.is_under_way && facts.is_broken);
}

TEST_WITH(remembers_the_largest_change_and_halves_it_at_each_compaction, struct fixture *x)
{
  assert_int_equal(observe(x, 0).largest_bytes, 0);
  assert_int_equal(observe(x, 500).largest_bytes, 500);
  assert_int_equal(observe(x, 20).largest_bytes, 500);
  compaction_ended(&x->compaction, &x->wal);
  assert_int_equal(observe(x, 0).largest_bytes, 250);
}

TEST_WITH(remembers_the_most_live_bytes, struct fixture *x)
{
  for (int i = 0; i < 10; i++)
    assert_true(log_append(x->wal.log, SLICE("key"), SLICE("12345")) > 0);
  const uint64_t peak = observe(x, 0).live_bytes;
  assert_true(log_trim(x->wal.log, SLICE("key"), 10) >= 0);
  assert_true(observe(x, 0).live_bytes < peak);
  assert_int_equal(observe(x, 0).peak_bytes, peak);
}

TEST_WITH(does_not_measure_the_room_without_need, struct fixture *x)
{
  error_set(&x->wal.failure, "cannot sync");
  assert_int_equal(observe(x, 0).room_bytes, 0);
}

TEST_WITH(measures_the_room_again_when_it_may_be_stale, struct fixture *x)
{
  assert_int_equal(observe(x, 0).room_bytes, PLENTY);
  x->room_bytes--;
  assert_int_equal(observe(x, MEASURE_BYTES - 1).room_bytes, PLENTY);
  assert_int_equal(observe(x, 1).room_bytes, x->room_bytes);

  x->room_bytes--;
  x->wal.state = WAL_RENAMES; /* the old file is gone */
  assert_int_equal(observe(x, 0).room_bytes, x->room_bytes);
  x->wal.state = WAL_IDLE;

  x->room_bytes = 1000000;
  x->wal.current.bytes--; /* the disk has refused a write */
  assert_int_equal(observe(x, 0).room_bytes, 1000000);
  x->wal.current.bytes++;

  x->room_bytes = 900000; /* other logs could have taken 1,024 times what this one wrote */
  assert_int_equal(observe(x, 900).room_bytes, 1000000);
  assert_int_equal(observe(x, 100).room_bytes, 900000);
}

TEST_WITH(counts_the_copy_under_way_as_room, struct fixture *x)
{
  x->wal.rewrite.next.bytes = 70;
  assert_int_equal(observe(x, 0).room_bytes, PLENTY + 70);
  x->room_bytes = UINT64_MAX;
  assert_int_equal(observe(x, MEASURE_BYTES).room_bytes, UINT64_MAX);
}

TEST_WITH(the_room_is_unknown_while_the_file_grows_on_a_full_disk, struct fixture *x)
{
  for (int round = 0; round < 2; round++) {
    x->room_bytes = 0;
    assert_int_equal(observe(x, MEASURE_BYTES).room_bytes, 0);
    assert_int_equal(observe(x, MEASURE_BYTES).room_bytes, 0);
    assert_int_equal(observe(x, 1).room_bytes, UINT64_MAX);
    compaction_ended(&x->compaction, &x->wal);
    assert_int_equal(observe(x, 0).room_bytes, UINT64_MAX);
    x->room_bytes = PLENTY;
    assert_int_equal(observe(x, MEASURE_BYTES).room_bytes, PLENTY);
  }
}

/* --- failures ------------------------------------------------------------------------- */

TEST_WITH(backs_off_after_a_failure_until_the_file_has_grown, struct fixture *x)
{
  compaction_ended(&x->compaction, &x->wal);
  assert_false(observe(x, 0).is_backing_off);

  fail_compaction(x);
  assert_true(observe(x, SLACK - 1).is_backing_off);
  assert_false(observe(x, 1).is_backing_off);

  x->room_bytes = wal_live_bytes(&x->wal) + 40000;
  fail_compaction(x);
  assert_true(observe(x, 9999).is_backing_off);
  assert_false(observe(x, 1).is_backing_off);

  fail_compaction(x);
  x->wal.current.records += 999;
  assert_true(observe(x, 0).is_backing_off);
  x->wal.current.records++;
  assert_false(observe(x, 0).is_backing_off);
}

TEST_WITH(does_not_back_off_once_the_disk_was_full, struct fixture *x)
{
  fail_compaction(x);
  x->room_bytes = 1;
  assert_int_equal(observe(x, 0).room_bytes, 1);
  x->room_bytes = PLENTY;
  assert_false(observe(x, 0).is_backing_off);
}

TEST_WITH(the_missing_room_includes_a_copy_only_if_one_is_needed, struct fixture *x)
{
  x->room_bytes = 0;
  assert_int_equal(compaction_missing_bytes(&x->wal, 0, 0), 3 * 4096);
  x->wal.current.bytes = x->wal.current.tail_at = wal_live_bytes(&x->wal);
  assert_int_equal(compaction_missing_bytes(&x->wal, 0, 0), 4096);
  assert_int_equal(compaction_missing_bytes(&x->wal, 1, 0), 2 * 4096);
  assert_int_equal(compaction_missing_bytes(&x->wal, 0, 1), 3 * 4096);
  x->wal.current.version--;
  assert_int_equal(compaction_missing_bytes(&x->wal, 0, 0), 3 * 4096);
  x->room_bytes = PLENTY;
  assert_int_equal(compaction_missing_bytes(&x->wal, 0, 1), 0);
}

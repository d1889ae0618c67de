/* What is durable, and what a power failure, a failed sync, a full disk or damage leaves. */
#include "unit.h"

#include "failing_alloc.h"
#include "memory_volume.h"
#include "sim/disk/crash.h"
#include "sim/disk/damage.h"

#include <stdio.h>
#include <stdlib.h>

enum { A, B, C, PAGE = VOLUME_PAGE, SEEDS = 1500 };

#define SECOND_NS INT64_C(1000000000)

struct fixture {
  struct memory_volume m;
};

static void begin(struct fixture *x)
{
  memory_begin(&x->m);
}

static void end(struct fixture *x)
{
  memory_end(&x->m);
}

/* Plays steps on a volume. Each is a verb, a file and perhaps a digit; w has a letter after that.
 *
 *   wa1x  fills page 1 of a with x      ta2  gives a 2 pages       ra, na  removes a, names it
 *   sa    fsync     da  fdatasync       pa1  syncs page 1 only     fa      a sync that fails
 *   ea    evicts    Da  syncs a folder  Sa   syncfs                Wa7     write-back at 7 * 5 s */
static void play(struct memory_volume *m, const char *steps)
{
  for (const char *s = steps; *s != '\0'; s += strcspn(s, " "), s += *s == ' ') {
    const int file = s[1] - 'a';
    const int64_t digit = s[2] - '0';
    struct volume_file *f = &m->files[file].state;
    struct volume_sync range = {
      .scope = VOLUME_DATA, .file = f, .at = digit * PAGE, .end = digit * PAGE + 1};
    const char *scope = strchr("dsDS", *s);
    if (scope != NULL)
      (void)memory_sync(m, file, (enum volume_scope)(4 - strlen(scope)), 0);
    else if (*s == 'w')
      memory_write(m, file, digit * PAGE, PAGE, s[3]);
    else if (*s == 't')
      memory_resize(m, file, digit * PAGE);
    else if (*s == 'r' || *s == 'n')
      memory_name(m, file, *s == 'n');
    else if (*s == 'f')
      assert_int_equal(memory_sync(m, file, VOLUME_FILE, 1), -1);
    else if (*s == 'e')
      volume_evict(&m->volume, f, 0, INT64_MAX);
    else if (*s == 'W')
      volume_write_back(&m->volume, digit * 5 * SECOND_NS);
    if (*s == 'p') {
      volume_begin_sync(&m->volume, &range);
      assert_int_equal(volume_end_sync(&m->volume, &range, &(unsigned){0}), 0);
    }
  }
}

static int compare_texts(const void *a, const void *b)
{
  return strcmp(a, b);
}

/* All states of the file a after a power failure, sorted. "-" is no file, and "0" an empty one. */
static const char *states_after(const char *steps, int leaves_zeros)
{
  static struct memory_volume m;
  static char states[40][10], all[sizeof states];
  size_t count = 0;
  for (uint64_t seed = 0; seed < SEEDS; seed++) {
    memory_begin(&m);
    play(&m, steps);
    (void)crash_volume(&m.volume, seed, leaves_zeros);
    const char *state = !m.files[A].has_name ? "-" : m.files[A].size ? memory_pages(&m, A) : "0";
    if (bsearch(state, states, count, sizeof *states, compare_texts) == NULL) {
      assert_true(count < COUNT_OF(states));
      (void)snprintf(states[count++], sizeof *states, "%s", state);
      qsort(states, count, sizeof *states, compare_texts);
    }
    assert_int_equal(crash_volume(&m.volume, seed, leaves_zeros).changes, 0);
    memory_end(&m);
  }
  for (size_t i = 0, at = 0; i < count; i++)
    at += (size_t)snprintf(all + at, sizeof all - at, "%s%s", i > 0 ? " " : "", states[i]);
  return all;
}

#define assert_states(steps, expected) assert_string_equal(states_after(steps, 0), expected)

TEST(a_sync_covers_the_earlier_writes_to_its_file)
{
  assert_states("wa0x sa", "x");
  assert_states("wa0x sa wa0y", "x y");
  assert_states("wa0x sb Da", "0 x");
  assert_states("wa0x Sb", "x");
  assert_states("wa0x wa1x sa wa0y wa1y pa1", "xy yy");
  assert_states("wa0x wa1y pa1", ".y xy");
}

TEST(pages_and_the_size_reach_the_disk_in_any_order)
{
  assert_states("wa0x wa1x sa wa0y wa1y", "xx xy yx yy");
  assert_states("wa0x sa wa1x wa0y", "x xx y yx");
  assert_states("wa0x wa1y", "0 x xy");
  assert_string_equal(states_after("wa0x wa1y", 1), ". .. .y 0 x x. xy");
}

TEST(a_truncation_is_whole)
{
  assert_states("wa0x wa1x sa ta0", "0 xx");
  assert_states("wa0x wa1x sa ta0 wa0y", "0 xx y");
  assert_states("wa0x wa1x sa ta1 ta2", "x x. xx");
  assert_states("wa0x wa1x sa ta1 pa5", "x");
}

TEST(a_name_waits_for_the_journal)
{
  assert_states("ra", "- 0");
  assert_states("ra rb", "- 0");
  assert_states("ra Db", "-");
  assert_states("ra sb", "- 0");
  assert_states("ra wb0x db", "-");
  assert_states("wb0x ra db", "- 0");
  assert_states("wb0x sb ra wb0y sb", "- 0");
  assert_states("tb1 sb ra wb0y db", "-");
  assert_states("ra nb sb", "-");
  assert_states("ra nb db", "- 0");
  assert_states("ra wb0x fb", "- 0");
}

TEST(time_makes_names_durable_before_pages)
{
  assert_states("ra Wa1", "- 0");
  assert_states("ra Wa1 Wa2", "-");
  assert_states("wa0x Wa1 Wa6", "0 x");
  assert_states("wa0x Wa1 Wa7", "x");
}

TEST(no_number_of_writes_makes_one_durable)
{
  static struct memory_volume m;
  int lost = 0;
  for (uint64_t seed = 0; seed < 8; seed++) {
    memory_begin(&m);
    play(&m, "wa0x wa1x sa");
    for (int i = 0; i < 20000; i++)
      memory_write(&m, A, i % (2 * PAGE), 1, 'y');
    assert_true(m.files[A].state.changes.length < 5000 * sizeof(void *));
    (void)crash_volume(&m.volume, seed, 0);
    lost += memchr(m.files[A].bytes, 'y', (size_t)2 * PAGE) == NULL;
    assert_null(memchr(m.files[A].bytes, 0, (size_t)2 * PAGE));
    memory_end(&m);
  }
  assert_true(lost > 0);
}

TEST(no_later_sync_writes_the_pages_of_a_failed_one)
{
  assert_states("wa0x sa wa0y fa sa", "x");
  assert_states("wa0x sa wa0y fa Wa1 Wa7", "x");
  assert_states("wa0x sa wa1y fa sa", "x x.");
  assert_states("wa0x sa wa1y fa wa2z sa", "x.z");
}

TEST_WITH(those_pages_are_readable_until_they_are_evicted, struct fixture *x)
{
  play(&x->m, "wa0x wa1x sa wa0y wa1y wa2y fa");
  assert_string_equal(memory_pages(&x->m, A), "yyy");
  memory_write(&x->m, A, PAGE + 9, 1, 'z'); /* so that page is dirty again */
  play(&x->m, "ea");
  assert_string_equal(memory_pages(&x->m, A), "xy.");
  play(&x->m, "sa");
  (void)crash_volume(&x->m.volume, 1, 0);
  assert_int_equal(x->m.files[A].bytes[PAGE], 'y');
}

TEST_WITH(each_open_file_gets_the_error_once, struct fixture *x)
{
  play(&x->m, "wa0x fa");
  assert_int_equal(memory_sync(&x->m, A, VOLUME_FILE, 0), 0);
  assert_int_equal(memory_sync(&x->m, B, VOLUME_FILE, 0), 0);
  x->m.files[A].errors[0] = x->m.files[A].errors[1];
  assert_int_equal(memory_sync(&x->m, A, VOLUME_DATA, 0), -1);
  assert_int_equal(memory_sync(&x->m, A, VOLUME_DATA, 0), 0);
  assert_int_equal(memory_sync(&x->m, B, VOLUME_DISK, 0), -1);
  assert_int_equal(memory_sync(&x->m, B, VOLUME_DISK, 0), 0);
}

TEST_WITH(an_error_waits_until_somebody_sees_it, struct fixture *x)
{
  play(&x->m, "wa0x");
  assert_int_equal(memory_sync(&x->m, A, VOLUME_SILENT, 1), 0);
  assert_int_equal(memory_sync(&x->m, A, VOLUME_FILE, 0), -1);
  assert_int_equal(memory_sync(&x->m, A, VOLUME_FILE, 0), 0);
}

TEST_WITH(a_sync_fails_if_another_fails_meanwhile, struct fixture *x)
{
  struct volume_sync s = {.scope = VOLUME_FILE, .file = &x->m.files[A].state, .end = INT64_MAX};
  play(&x->m, "wa0x");
  volume_begin_sync(&x->m.volume, &s);
  play(&x->m, "fa");
  assert_int_equal(volume_end_sync(&x->m.volume, &s, &x->m.files[A].errors[0]), -1);
}

TEST_WITH(a_full_volume_counts_blocks, struct fixture *x)
{
  struct volume *v = &x->m.volume;
  struct volume_file *a = &x->m.files[A].state;
  memory_write(&x->m, A, 0, 10, 'x');
  play(&x->m, "ta4 wb0x wb1x wb2x wc0x");
  assert_int_equal(volume_reserve(v, a, (int64_t)2 * PAGE, PAGE), 0);
  volume_set_full(v, 1);
  assert_int_equal(volume_room(v, a, 10, PAGE), PAGE - 10);
  assert_int_equal(volume_room(v, a, PAGE + 1, 1), 0);
  assert_int_equal(volume_room(v, a, (int64_t)2 * PAGE, PAGE), PAGE);
  play(&x->m, "tb2");
  assert_int_equal(volume_room(v, a, 0, INT32_MAX), 3 * PAGE);
  assert_int_equal(volume_punch(v, &x->m.files[B].state, (int64_t)2 * PAGE, 1, INT32_MAX), 0);
  volume_free_blocks(v, &x->m.files[C].state);
  volume_free_blocks(v, &x->m.files[C].state);
  assert_int_equal(v->free_blocks, 3);
  play(&x->m, "wa1x wa2x");
  assert_int_equal(v->free_blocks, 2);
  volume_set_full(v, 0);
  assert_int_equal(volume_room(v, a, 0, INT32_MAX), INT32_MAX);
}

TEST_WITH(a_write_past_the_end_may_use_up_a_later_reservation, struct fixture *x)
{
  struct volume *v = &x->m.volume;
  struct volume_file *a = &x->m.files[A].state;
  assert_int_equal(volume_reserve(v, a, (int64_t)2 * PAGE, PAGE), 0);
  volume_set_full(v, 1);
  assert_int_equal(volume_retry_write(v, a, PAGE, 0, PAGE), 0);
  assert_int_equal(volume_retry_write(v, a, 0, 0, PAGE), PAGE);
  assert_int_equal(volume_blocks(v, a), 0);
}

TEST_WITH(damage_strikes_what_has_reached_the_disk, struct fixture *x)
{
  struct volume *v = &x->m.volume;
  const struct disk_damage flip = {.kind = DISK_FLIP_BIT, .mask = 1};
  const struct disk_damage cut = {.kind = DISK_CUT_FILE, .place = PAGE};
  const struct disk_damage repair = {.kind = DISK_REPAIR};
  play(&x->m, "wa0x");
  assert_null(damage_apply(v, flip, ""));
  play(&x->m, "Wa1 Wa7 wb0x wb1x");
  assert_string_equal(damage_apply(v, flip, ""), "/data/a");
  assert_string_equal(memory_pages(&x->m, A), "y");
  assert_null(damage_apply(v, cut, "c"));
  assert_string_equal(damage_apply(v, cut, "data/b"), "/data/b");
  assert_string_equal(memory_pages(&x->m, A), "x");
  assert_string_equal(memory_pages(&x->m, B), "x");
  assert_string_equal(damage_apply(v, repair, ""), "/data/b");
  assert_string_equal(memory_pages(&x->m, B), "xx");
  assert_string_equal(damage_apply(v, flip, "a"), "/data/a");
  play(&x->m, "wa0z");
  assert_null(damage_apply(v, repair, ""));
}

TEST(a_write_without_memory_leaves_no_change)
{
  static struct memory_volume m;
  for (long n = 0, result = -1; result != 0; n++) {
    memory_begin(&m);
    failing_alloc_after(n);
    result = volume_write(&m.volume, &m.files[A].state, 0, 0, (int64_t)3 * PAGE);
    failing_alloc_off();
    const struct volume_sync all = {.end = INT64_MAX, .mark = UINT64_MAX};
    assert_int_equal(volume_must_write(&m.volume, &all, &m.files[A].state), result == 0);
    memory_end(&m);
  }
}

#include "unit.h"

#include "failing_alloc.h"
#include "store/backlog.h"
#include "unhash.h"

#include <stdio.h>

/* Compares a range to its end. Returns the number of summaries that it took. */
static size_t settle(struct backlog *b, struct seen *ours, struct seen *theirs, uint64_t range)
{
  const struct seen_summary summary = seen_summarize(theirs, range);
  const int bits = backlog_compare(b, ours, range, &summary);
  assert_true(bits >= 0);
  size_t count = 1;
  for (uint64_t part = 0; bits > 0 && part >> bits == 0; part++)
    count += settle(b, ours, theirs, range << bits | part);
  return count;
}

static void add(struct seen *s, int number, int width)
{
  char text[400];
  (void)snprintf(text, sizeof text, width > 0 ? "\"%0*d\"" : "%*d", width, number);
  assert_int_equal(seen_add_text(s, slice_of(text)), 1);
}

/* The sets share `shared` values. Each round gives both some of their own, and compares. */
static void reconcile(int shared, int only_ours, int only_theirs, int width)
{
  struct seen *ours = seen_new(), *theirs = seen_new();
  int next = 0;
  for (; next < shared; next++) {
    add(ours, next, width);
    add(theirs, shared - 1 - next, width);
  }
  for (size_t round = 1; round <= 2; round++) {
    for (int i = 0; i < only_ours + only_theirs; i++)
      add(i < only_ours ? ours : theirs, next++, width);
    const size_t differences = round * (size_t)(only_ours + only_theirs + 1);
    struct backlog b = {0};
    backlog_begin(&b, ours);
    assert_in_range(settle(&b, ours, theirs, 1), 1, 20 + 4 * differences);
    add(ours, next++, width); /* too late for the comparison */
    assert_int_equal(backlog_finish(&b), 0);
    size_t needless = 0;
    for (size_t i = 0; i < seen_count(ours); i++) {
      const int is_kept = backlog_next(&b, i) == i;
      const int is_there = seen_has_text(theirs, seen_value(ours, i));
      assert_true(is_kept || is_there);
      needless += is_kept && is_there ? seen_value(ours, i).length : 0;
    }
    assert_in_range(needless, 0, 256 * differences);
    backlog_free(&b);
  }
  seen_free(ours);
  seen_free(theirs);
}

static void a_comparison_keeps_all_that_is_missing_and_costs_the_difference(void **state)
{
  (void)state;
  static const int sizes[] = {0, 1, 2, 11, 300};
  for (int i = 0; i < 5 * 5 * 5; i++)
    for (int width = 0; width <= 300; width += 300)
      reconcile(sizes[i % 5] * 7, sizes[i / 5 % 5], sizes[i / 25], width);
  reconcile(50000, 100, 100, 0);
}

TEST(a_comparison_tells_two_values_with_one_hash_apart)
{
  char a[16], b[16];
  unhash_collision('a', a, 'b', b);
  for (int shared = 0; shared <= 1000; shared += 1000) {
    struct seen *ours = seen_new(), *theirs = seen_new();
    for (int i = 0; i < shared; i++) {
      add(ours, i, 300);
      add(theirs, i, 300);
    }
    assert_int_equal(seen_add_text(ours, (struct slice){a, sizeof a}), 1);
    assert_int_equal(seen_add_text(theirs, (struct slice){b, sizeof b}), 1);
    struct backlog backlog = {0};
    backlog_begin(&backlog, ours);
    (void)settle(&backlog, ours, theirs, 1);
    assert_int_equal(backlog_finish(&backlog), 0);
    assert_int_equal(backlog_next(&backlog, (size_t)shared), shared);
    backlog_free(&backlog);
    seen_free(ours);
    seen_free(theirs);
  }
}

static void dropping_agrees_with_a_model(void **state)
{
  (void)state;
  enum { SIZE = 300 };
  char is_dropped[SIZE + 1] = {0};
  struct backlog b = {0};
  for (size_t step = 0; step < 200; step++) {
    const size_t from = step * 101 % (SIZE - 20), to = from + step % 21;
    assert_int_equal(backlog_drop(&b, from, to), 0);
    memset(is_dropped + from, 1, to - from);
    for (size_t i = 0; i < SIZE; i++)
      assert_int_equal(backlog_next(&b, i), i + strlen(is_dropped + i));
  }
  assert_int_equal(backlog_drop(&b, 0, 8000), 0);
  assert_int_equal(b.dropped.length, 0);
  backlog_free(&b);
}

static void take_fills_its_limit_with_at_least_one_value(void **state)
{
  (void)state;
  struct seen *s = seen_new();
  for (int i = 10; i < 16; i++)
    add(s, i, 0);
  struct backlog b = {0};
  struct bytes out = {0};
  size_t index = 0, count = 0;
  failing_alloc_after(0);
  assert_int_equal(backlog_drop(&b, 1, 3), -1);
  assert_int_equal(backlog_take(&b, s, 8, &index, &out, &count), -1);
  failing_alloc_off();
  assert_int_equal(backlog_drop(&b, 1, 3), 0);
  assert_int_equal(backlog_take(&b, s, 8, &index, &out, &count), 0);
  assert_true(slice_equal(bytes_slice(&out), SLICE("10,13,14")));
  assert_int_equal(index, 5);
  assert_int_equal(backlog_take(&b, s, 0, &index, &out, &count), 0);
  assert_int_equal(count, 1);
  bytes_free(&out);
  backlog_free(&b);
  seen_free(s);
}

int main(void)
{
  const struct CMUnitTest tests[] = {
    cmocka_unit_test(a_comparison_keeps_all_that_is_missing_and_costs_the_difference),
    cmocka_unit_test(dropping_agrees_with_a_model),
    cmocka_unit_test(take_fills_its_limit_with_at_least_one_value),
  };
  return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "unit.h"

#include "failing_alloc.h"
#include "sim/observers/measures.h"

#include <stdio.h>

static int take(struct measures *m, const char *line, int group)
{
  struct statement s;
  assert_int_equal(statement_read(&s, slice_of(line)), 1);
  return measures_take(m, &s, "n1", group, 7);
}

TEST(numbers_count_for_all_nodes_and_for_their_group)
{
  struct measures m = {0};
  assert_int_equal(take(&m, "12:00 hearsay: measure a b = -1.5", 0), 0);
  assert_int_equal(take(&m, "hearsay: measure a b = 4e0\r", 1), 0);
  const struct series *all = m.oldest, *second = all->next->next;
  assert_true(all->group == MEASURES_ALL && all->count == 2 && all->sum == 2.5);
  assert_true(all->min == -1.5 && all->max == 4);
  assert_true(second->group == 1 && second->count == 1 && second->next == NULL);
  measures_free(&m);
}

TEST(what_is_no_number_is_refused)
{
  static const char *const lines[] = {"hearsay: measure a = 12ms", "hearsay: measure a = nan",
                                      "hearsay: measure a = 1e999",
                                      "hearsay: measure a = ", "hearsay: measure  = 1"};
  struct measures m = {0};
  for (size_t i = 0; i < COUNT_OF(lines); i++)
    assert_int_equal(take(&m, lines[i], MEASURES_ALL), 0);
  assert_null(m.oldest);
  assert_int_equal(m.refused_count, COUNT_OF(lines));
  assert_string_equal(m.refusal.text, "a = 12ms: expected a finite number, without a unit");
}

TEST(a_long_series_keeps_a_fair_sample)
{
  struct measures m = {0};
  for (int i = 0; i < 4 * MEASURES_KEPT; i++)
    take(&m, i < MEASURES_KEPT ? "hearsay: measure a = 1" : "hearsay: measure a = 0", MEASURES_ALL);
  assert_true(m.oldest->sum == (double)MEASURES_KEPT && m.oldest->count == 4 * MEASURES_KEPT);
  assert_int_equal(m.oldest->readings.length, MEASURES_KEPT * sizeof(struct reading));
  int early = 0;
  for (size_t at = 0; at < m.oldest->readings.length; at += sizeof(struct reading)) {
    struct reading r;
    memcpy(&r, m.oldest->readings.data + at, sizeof r);
    early += r.value == 1;
  }
  assert_in_range(early, MEASURES_KEPT * 24 / 100, MEASURES_KEPT * 26 / 100);
  measures_free(&m);
}

TEST(the_number_of_names_is_limited)
{
  struct measures m = {0};
  for (int i = 0; i < 2 * MEASURES_NAMES + 2; i++) {
    char line[64];
    (void)snprintf(line, sizeof line, "hearsay: measure m%d = 1", i % (MEASURES_NAMES + 1));
    assert_int_equal(take(&m, line, 0), 0);
  }
  assert_int_equal(m.refused_count, 2);
  measures_free(&m);
}

TEST(running_out_of_memory_is_reported)
{
  int result = -1;
  for (long n = 0; result != 0; n++) {
    struct measures m = {0};
    failing_alloc_after(n);
    result = take(&m, "hearsay: measure a = 1", 0);
    failing_alloc_off();
    assert_true(n > 0 || result == -1);
    measures_free(&m);
  }
}

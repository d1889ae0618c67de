/* The rules of a faulty disk, and the counts of its reports. */
#include "unit.h"

#include "sim/disk/disk_rules.h"
#include "sim/observers/disk_calls.h"

TEST(a_pattern_matches_the_last_names)
{
  static const char *const matching[] = {"", "01.log", "*", "wal/*", "*/*1*.log", "/d/wal/01.log"};
  static const char *const others[] = {"1.log", "wal", "d/*", "*.lo", "/wal/*", "d*log"};
  for (size_t i = 0; i < COUNT_OF(matching); i++) {
    assert_true(disk_matches(matching[i], "/d/wal/01.log"));
    assert_false(disk_matches(others[i], "/d/wal/01.log"));
  }
  assert_false(disk_matches("*", ""));
}

TEST(the_worst_rule_wins)
{
  struct bytes rules = {0};
  assert_int_equal(disk_set_rule(&rules, DISK_APPEND, DISK_FAILS, "a"), 0);
  assert_int_equal(disk_set_rule(&rules, DISK_APPEND, DISK_WATCHED, "*"), 0);
  assert_int_equal(disk_set_rule(&rules, DISK_APPEND, DISK_FULL, ""), 0);
  assert_true(disk_is_full(bytes_slice(&rules)));
  assert_int_equal(disk_look_up(bytes_slice(&rules), DISK_APPEND, "/a"), DISK_FAILS);
  assert_int_equal(disk_look_up(bytes_slice(&rules), DISK_APPEND, "/b"), DISK_WATCHED);
  assert_int_equal(disk_look_up(bytes_slice(&rules), DISK_SYNC, "/a"), DISK_WORKS);
  assert_int_equal(disk_set_rule(&rules, DISK_APPEND, DISK_WORKS, "a"), 0);
  assert_int_equal(disk_set_rule(&rules, DISK_APPEND, DISK_WORKS, ""), 0);
  assert_false(disk_is_full(bytes_slice(&rules)));
  assert_int_equal(disk_look_up(bytes_slice(&rules), DISK_APPEND, "/a"), DISK_WATCHED);
  bytes_free(&rules);
}

TEST(calls_are_counted_for_each_file_and_outcome)
{
  struct disk_calls calls = {0};
  assert_int_equal(disk_calls_add(&calls, DISK_SYNC, DISK_WORKS, "a", 1), 0);
  assert_int_equal(disk_calls_add(&calls, DISK_SYNC, DISK_FAILS, "a", 2), 0);
  assert_int_equal(disk_calls_add(&calls, DISK_SYNC, DISK_WORKS, "b", 3), 0);
  assert_int_equal(disk_calls_add(&calls, DISK_SYNC, DISK_WORKS, "a", 4), 0);
  assert_int_equal(calls.first->count, 2);
  assert_int_equal(calls.first->last_us, 4);
  assert_int_equal(calls.first->next->outcome, DISK_FAILS);
  assert_string_equal(calls.first->next->next->path, "b");
  disk_calls_free(&calls);
}

#include "unit.h"

#include "sim/disk/disk_trace.h"

TEST(writes_a_call_as_one_string_with_its_paths_last)
{
  static const char expected[] = "write 3 4096 32 /a b\x1f\0rename 0 0 0 old\x1fnew";
  const struct disk_step write = {"write", DISK_FAILS, 4096, 32, "/a b", NULL};
  const struct disk_step rename = {.call = "rename", .path = "old", .new_path = "new"};
  struct bytes text = {0};
  assert_int_equal(disk_trace_format(&text, &write), 0);
  assert_int_equal(disk_trace_format(&text, &rename), 0);
  assert_int_equal(text.length, sizeof expected);
  assert_memory_equal(text.data, expected, sizeof expected);
  bytes_free(&text);
}

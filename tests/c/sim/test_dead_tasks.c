#include "unit.h"

#include "sim/observers/dead_tasks.h"

TEST(it_keeps_the_first_task_of_the_first_places_and_counts_the_others)
{
  struct dead_tasks dead = {0};
  for (int i = 0; i <= DEAD_TASKS_PLACES; i++)
    dead_tasks_add(&dead, "n0", i, (char[]){(char)('a' + i), '\0'}, "first");
  dead_tasks_add(&dead, "n1", 99, "b", "second");
  assert_int_equal(dead.count, DEAD_TASKS_PLACES);
  assert_int_equal(dead.at[1].count, 2);
  assert_int_equal(dead.at[1].time_us, 1);
  assert_string_equal(dead.at[1].text.text, "first");
}

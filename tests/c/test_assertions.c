/* The messages of failed assertions. The program starts itself again to run tests that fail. */
#include "callers.h"
#include "unit.h"

#include <string.h>

static char *program;

static int twice(int number)
{
  return 2 * number;
}

static void integer_fails(__attribute__((unused)) void **state)
{
  assert_int_equal(twice(-2), 5);
}

static void expected_comes_first(__attribute__((unused)) void **state)
{
  assert_int_equal(7, twice(3));
}

static void string_fails(__attribute__((unused)) void **state)
{
  const char *line = "a\n";
  assert_string_equal(line, "b");
}

static void condition_fails(__attribute__((unused)) void **state)
{
  assert_true(twice(1) == 3);
}

static void memory_fails(__attribute__((unused)) void **state)
{
  const char bytes[] = "abc";
  assert_memory_equal(bytes, "abd", 3);
}

static int count_of(const char *text, const char *part)
{
  int count = 0;
  for (const char *at = text; (at = strstr(at, part)) != NULL; at++)
    count++;
  return count;
}

TEST(a_failure_shows_its_place_expression_and_values_once)
{
  static char output[1 << 14], option[] = "--fail";
  unit_output_of((char *[]){program, option, NULL}, output, sizeof output);
  assert_int_equal(count_of(output, "twice(-2) is -4, expected 5\n"), 1);
  assert_int_equal(count_of(output, "twice(3) is 6, expected 7\n"), 1);
  assert_int_equal(count_of(output, "line is \"a\\n\", expected \"b\"\n"), 1);
  assert_int_equal(count_of(output, "twice(1) == 3 is false, expected true\n"), 1);
  assert_int_equal(count_of(output, "byte 2 of bytes is 0x63, expected 0x64\n"), 1);
  assert_int_equal(count_of(output, "test_assertions.c:16"), 1);
}

int main(int argc, char **argv)
{
  const struct CMUnitTest failing[] = {
    cmocka_unit_test_setup(integer_fails, callers_set_up),
    cmocka_unit_test_setup(expected_comes_first, callers_set_up),
    cmocka_unit_test_setup(string_fails, callers_set_up),
    cmocka_unit_test_setup(condition_fails, callers_set_up),
    cmocka_unit_test_setup(memory_fails, callers_set_up),
  };
  program = argv[0];
  return argc > 1 ? cmocka_run_group_tests(failing, NULL, NULL) : unit_run();
}

#include "unit.h"

#include "script/limits.h"

#include <stdio.h>

TEST(each_limit_is_an_option)
{
  struct limits l = limits_default;
  struct error e;
  const struct {
    const char *option, *least;
    const uint64_t *field;
    uint64_t value;
  } cases[] = {
    {"--max-line", "1024", &l.line_bytes, 1024},
    {"--max-rpcs", "1", &l.rpcs, 1},
    {"--max-timers", "1", &l.timers, 1},
    {"--max-tasks", "1", &l.tasks, 1},
    {"--max-memory", "1048576", &l.memory_bytes, 1048576},
    {"--max-instructions", "10000", &l.instructions, 10000},
    {"--max-stuck", "2", &l.stuck_s, 2},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    assert_true(*cases[i].field > cases[i].value);
    assert_int_equal(limits_take(&l, cases[i].option, "0", &e), -1);
    assert_true(*cases[i].field > cases[i].value);
    assert_int_equal(limits_take(&l, cases[i].option, cases[i].least, &e), 1);
    assert_int_equal(*cases[i].field, cases[i].value);
  }
}

TEST(a_value_must_be_a_number_in_its_range)
{
  static const char *const wrong[] = {"",   "0",  "-1", "+1", "x",          "7x",
                                      " 7", "7 ", "1.", "1e", "1000000001", "99999999999999999999"};
  struct limits l = limits_default;
  struct error e;
  for (size_t i = 0; i < COUNT_OF(wrong); i++) {
    char expected[128];
    (void)snprintf(expected, sizeof expected,
                   "--max-tasks: expected a number, from 1 to 1000000000, not \"%s\"", wrong[i]);
    assert_int_equal(limits_take(&l, "--max-tasks", wrong[i], &e), -1);
    assert_string_equal(e.text, expected);
  }
  assert_int_equal(limits_take(&l, "--max-line", NULL, &e), -1);
  assert_string_equal(e.text, "--max-line: expected bytes, from 1024 to 2147483648, not \"\"");
  assert_memory_equal(&l, &limits_default, sizeof l);
}

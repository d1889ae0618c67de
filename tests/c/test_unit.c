/* The harness itself. With an argument, this program runs failing tests in place of its own. */
#include "script_helpers.h"
#include "unit.h"

#include <stdio.h>
#include <unistd.h>

static char *self; /* the path of this program */
static int is_failing;

enum { SLICE_LINE = __LINE__ + 4 };
static void compare_slices(void **state)
{
  (void)state;
  assert_slice_equal(SLICE("a"), SLICE("b"));
}

enum { HELPER_LINE = __LINE__ + 4 };
static void call_a_helper(void **state)
{
  (void)state;
  assert_run(make_state(&(struct state_options){.root = "."}), "return 1", "2");
}

static void pass(void **state)
{
  (void)state;
}

static void assert_names_line(const char *output, int line, const char *after)
{
  char place[64];
  (void)snprintf(place, sizeof place, "test_unit.c:%d%s", line, after);
  if (strstr(output, place) == NULL)
    fail_msg("no %s in %s", place, output);
}

TEST(names_the_line_of_each_failing_test_and_runs_all_others)
{
  static char output[1 << 15];
  static char words[][32] = {"env", "CMOCKA_MESSAGE_OUTPUT=STDOUT", "fail"};
  if (is_failing)
    return;
  unit_output_of((char *[]){words[0], words[1], self, words[2], NULL}, output, sizeof output);
  assert_non_null(strstr(output, "PASSED  ] 101 test"));
  assert_names_line(output, SLICE_LINE, ": error");
#ifdef __GLIBC__
  if (access("/proc/self/exe", F_OK) == 0) /* callers.c needs it */
    assert_names_line(output, HELPER_LINE, "\n");
#endif
}

int main(int argc, char **argv)
{
  self = argv[0];
  is_failing = argc > 1;
  if (is_failing) {
    unit_add("compare_slices", compare_slices);
    unit_add("call_a_helper", call_a_helper);
    for (int i = 0; i < 100; i++)
      unit_add("pass", pass);
  }
  return unit_run();
}

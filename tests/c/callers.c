/* With CMOCKA_TEST_ABORT, cmocka aborts at a failure while its stack is still there. The handler
 * prints that stack, and then lets cmocka end the test as usual. */
#include "callers.h"

#include "unit.h"

#ifdef __GLIBC__
#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { MAX_FRAMES = 100 };

static pid_t tester;

/* Returns a "file:line" for each call in this executable, one a line, the innermost first. */
static char *list_calls(void)
{
  static char text[1 << 16], words[MAX_FRAMES + 3][32] = {"addr2line", "-ie"};
  char *argv[MAX_FRAMES + 4] = {words[0], words[1], words[2]};
  void *frames[MAX_FRAMES];
  int argc = 3;
  (void)snprintf(words[2], sizeof *words, "/proc/%d/exe", (int)tester);
  for (int i = 0, count = backtrace(frames, MAX_FRAMES); i < count; i++) {
    Dl_info info;
    struct link_map *object;
    if (dladdr1(frames[i], &info, (void **)&object, RTLD_DL_LINKMAP) == 0 || object->l_prev != NULL)
      continue;
    argv[argc] = words[argc];
    (void)snprintf(words[argc++], sizeof *words, "%zx",
                   (size_t)((uintptr_t)frames[i] - 1 - object->l_addr));
  }
  if (argc > 3) /* else it would read addresses from the terminal */
    unit_output_of(argv, text, sizeof text);
  return text;
}

static void end_test(int signal_number)
{
  (void)signal_number;
  if (getpid() != tester) /* a test's child ends, as abort has it */
    return;
  const char *test_file = "unknown"; /* with the innermost call in the test's own file */
  int test_line = 0;
  print_error("\n");
  for (char *rest = list_calls(); rest != NULL;) {
    char *place = strstr(strsep(&rest, "\n"), "tests/c/");
    const char *file = strsep(&place, ":");
    if (place == NULL || strstr(file, "/unit.c") != NULL || strstr(file, "/callers.c") != NULL)
      continue;
    const int line = (int)strtol(place, NULL, 10);
    print_error("  at %s:%d\n", file, line);
    if (test_line == 0 && strstr(file, "/test_") != NULL) {
      test_file = file;
      test_line = line;
    }
  }
  (void)unsetenv("CMOCKA_TEST_ABORT");
  _fail(test_file, test_line);
}
#endif

int callers_set_up(void **state)
{
  (void)state;
#ifdef __GLIBC__
  const struct sigaction action = {.sa_handler = end_test, .sa_flags = SA_NODEFER};
  tester = getpid();
  (void)sigaction(SIGABRT, &action, NULL);
  (void)setenv("CMOCKA_TEST_ABORT", "1", 1);
#endif
  return 0;
}

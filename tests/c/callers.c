/* The assertions of assertions.h ask for their callers. Any other failure of cmocka aborts, because
 * of CMOCKA_TEST_ABORT, while its stack is still there. The handler of that signal prints the stack,
 * and then lets cmocka end the test as usual. */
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

/* Takes the next place in a test or its helpers from the text of list_calls. Returns its file, or
 * NULL at the end. */
static const char *next_call(char **rest, int *line)
{
  while (*rest != NULL) {
    char *place = strstr(strsep(rest, "\n"), "tests/c/");
    const char *file = strsep(&place, ":");
    if (place != NULL && strstr(file, "/unit.c") == NULL && strstr(file, "/callers.c") == NULL &&
        strstr(file, "/assertions.c") == NULL) {
      *line = (int)strtol(place, NULL, 10);
      return file;
    }
  }
  return NULL;
}

static void end_test(int signal_number)
{
  (void)signal_number;
  if (getpid() != tester) /* a test's child ends, as abort has it */
    return;
  const char *test_file = "unknown"; /* with the innermost call in the test's own file */
  int test_line = 0;
  print_error("\n");
  char *rest = list_calls();
  int line = 0;
  for (const char *file; (file = next_call(&rest, &line)) != NULL;) {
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

void callers_append(char *message, size_t size)
{
#ifdef __GLIBC__
  if (getpid() != tester) /* a test's child must abort, and not run the other tests */
    return;
  char *rest = list_calls();
  char *runner = strstr(rest, "tests/c/unit.c"); /* only `main` is beyond it */
  if (runner != NULL)
    *runner = '\0';
  int line = 0;
  (void)next_call(&rest, &line); /* the assertion itself */
  for (const char *file; (file = next_call(&rest, &line)) != NULL;) {
    const size_t used = strlen(message);
    (void)snprintf(message + used, size - used, "\n  called from %s:%d", file, line);
  }
  (void)unsetenv("CMOCKA_TEST_ABORT");
#else
  (void)message;
  (void)size;
#endif
}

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

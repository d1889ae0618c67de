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

/* Returns a pipe with "file:line" for each call in tests/c, the innermost first; or NULL. */
static FILE *open_callers(void)
{
  void *frames[MAX_FRAMES];
  char command[MAX_FRAMES * 20 + 200];
  int length = snprintf(command, sizeof command, "addr2line -i -e /proc/%d/exe 0", (int)tester);
  for (int i = 0, count = backtrace(frames, MAX_FRAMES); i < count; i++) {
    Dl_info info;
    struct link_map *object;
    if (dladdr1(frames[i], &info, (void **)&object, RTLD_DL_LINKMAP) != 0 && object->l_prev == NULL)
      length += snprintf(command + length, sizeof command - (size_t)length, " %zx",
                         (size_t)((uintptr_t)frames[i] - 1 - object->l_addr));
  }
  (void)snprintf(command + length, sizeof command - (size_t)length,
                 " | grep -o 'tests/c/[^ ]*:[1-9][0-9]*' | grep -v '/unit.c\\|/callers.c'");
  return popen(command, "r");
}

static void end_test(int signal_number)
{
  (void)signal_number;
  if (getpid() != tester) /* a test's child ends, as abort has it */
    return;
  char call[256], place[sizeof call] = ""; /* the innermost call in the test's own file */
  FILE *callers = open_callers();
  print_error("\n");
  while (callers != NULL && fgets(call, sizeof call, callers) != NULL) {
    print_error("  at %s", call);
    if (place[0] == '\0' && strstr(call, "/test_") != NULL)
      memcpy(place, call, sizeof place);
  }
  if (callers != NULL)
    (void)pclose(callers);
  const size_t colon = strcspn(place, ":");
  const int line = place[colon] == ':' ? (int)strtol(place + colon + 1, NULL, 10) : 0;
  place[colon] = '\0';
  (void)unsetenv("CMOCKA_TEST_ABORT");
  _fail(place, line);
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

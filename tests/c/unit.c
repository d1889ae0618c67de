#include "unit.h"

#include "callers.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static struct CMUnitTest *tests;
static size_t count;

void unit_add(const char *name, CMUnitTestFunction test)
{
  struct CMUnitTest *more = realloc(tests, (count + 1) * sizeof *tests);
  assert_non_null(more);
  tests = more;
  tests[count++] =
    (struct CMUnitTest){.name = name, .test_func = test, .setup_func = callers_set_up};
}

void unit_skip(const char *reason)
{
  print_message("skipped: %s\n", reason);
  skip();
}

void unit_need_wrapped_calls(void)
{
#ifdef HEARSAY_NO_WRAP
  unit_skip("needs a linker with --wrap, to make calls fail or to count them");
#endif
}

void unit_output_of(char *const argv[], char *text, size_t size)
{
  FILE *output = tmpfile();
  text[0] = '\0';
  if (output == NULL)
    return;
  const pid_t child = fork();
  if (child == 0) {
    if (dup2(fileno(output), STDOUT_FILENO) >= 0 && dup2(fileno(output), STDERR_FILENO) >= 0)
      execvp(argv[0], argv);
    _exit(1);
  }
  if (child > 0 && waitpid(child, NULL, 0) == child && fseek(output, 0, SEEK_SET) == 0)
    text[fread(text, 1, size - 1, output)] = '\0';
  (void)fclose(output);
}

int unit_run(void)
{
  return _cmocka_run_group_tests("tests", tests, count, NULL, NULL);
}

__attribute__((weak)) int main(void)
{
  return unit_run();
}

#if defined(__SANITIZE_THREAD__)
#define HAS_THREAD_SANITIZER
#elif defined(__has_feature)
#if __has_feature(thread_sanitizer)
#define HAS_THREAD_SANITIZER
#endif
#endif

#ifdef HAS_THREAD_SANITIZER
/* Debian's Lua raises errors with this variant of longjmp, which ThreadSanitizer does not know. Its
 * copy of the call stack would grow with each error, until it overflows. */
void __longjmp_chk(jmp_buf target, int value);

void __longjmp_chk(jmp_buf target, int value)
{
  siglongjmp(target, value);
}
#endif

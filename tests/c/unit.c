#include "unit.h"

#include <stdlib.h>

enum { MOST_TESTS = 32 };

static struct CMUnitTest tests[MOST_TESTS];
static size_t count;

void assert_slice_equal(struct slice got, struct slice expected)
{
  if (!slice_equal(got, expected))
    fail_msg("%.*s, expected %.*s", (int)got.length, got.data, (int)expected.length, expected.data);
}

void unit_add(const char *name, CMUnitTestFunction test)
{
  if (count == MOST_TESTS)
    abort();
  tests[count++] = (struct CMUnitTest){.name = name, .test_func = test};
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

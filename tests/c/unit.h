/* unit.h - cmocka, with the headers that it needs in front of it, and a main function for all test
 * programs. */
#ifndef HEARSAY_TESTS_UNIT_H
#define HEARSAY_TESTS_UNIT_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <setjmp.h>

#include <cmocka.h>

#include "assertions.h"

/* Defines a test. The program runs all tests of its file, in their order. */
#define TEST(name) \
  static void name(void **state); \
  __attribute__((constructor(1000 + __LINE__))) static void add_##name(void) \
  { \
    unit_add(#name, name); \
  } \
  static void name(__attribute__((unused)) void **state)

/* Defines a test that gets a fixture: TEST_WITH(name, struct fixture *f). The functions begin and
 * end of its file are called before and after it. */
#define TEST_WITH(name, parameter) \
  static void run_##name(parameter); \
  TEST(name) \
  { \
    struct fixture fixture; \
    begin(&fixture); \
    run_##name(&fixture); \
    end(&fixture); \
  } \
  static void run_##name(parameter)

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))

void unit_add(const char *name, CMUnitTestFunction test);

/* Skips the running test. scripts/test shows the reason. */
void unit_skip(const char *reason);

/* Skips the running test if the linker cannot replace functions, as Apple's cannot. The Makefile
 * then defines HEARSAY_NO_WRAP. Asking for a failure skips too, but cleans nothing up, so a test
 * that starts processes or threads calls this first. */
void unit_need_wrapped_calls(void);

/* Runs a program to its end, and puts the start of its output and errors into `text`, with a zero
 * byte. The text is empty if it cannot start. */
void unit_output_of(char *const argv[], char *text, size_t size);

/* Runs the tests. Returns the exit status. A program that needs a main function of its own calls it
 * there. */
int unit_run(void);

#endif

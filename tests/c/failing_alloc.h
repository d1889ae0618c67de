/* failing_alloc.h - makes the n-th allocation fail, to test every out-of-memory path of a unit:
 *
 *   for (long n = 0;; n++) {
 *     failing_alloc_after(n);
 *     int result = unit_under_test(..);
 *     failing_alloc_off();
 *     if (result == 0)
 *       break;
 *     .. check that nothing changed ..
 *   }
 *
 * FAILING_ALLOC in the Makefile tells the linker which calls to wrap. Calls from shared libraries
 * are not counted. All threads share one count. Where the linker cannot wrap calls, a test that
 * asks for a failure is skipped. */
#ifndef HEARSAY_TESTS_FAILING_ALLOC_H
#define HEARSAY_TESTS_FAILING_ALLOC_H

/* The n-th allocation from now (0: the very next) and all after it fail. */
void failing_alloc_after(long n);

/* No allocation fails any more. */
void failing_alloc_off(void);

#endif

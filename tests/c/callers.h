/* callers.h - cmocka places a failed assertion in the helper that has it. This adds the lines of
 * the test that led there. It needs glibc and addr2line. */
#ifndef HEARSAY_TESTS_CALLERS_H
#define HEARSAY_TESTS_CALLERS_H

/* A setup function for cmocka: the next failure prints its callers. Returns 0. */
int callers_set_up(void **state);

#endif

/* callers.h - cmocka places a failed assertion in the helper that has it. This adds the lines of
 * the test that led there. It needs glibc and addr2line. */
#ifndef HEARSAY_TESTS_CALLERS_H
#define HEARSAY_TESTS_CALLERS_H

#include <stddef.h>

/* Appends a line for each caller of a failed assertion to its message, which is in a buffer of
 * `size` bytes. The failure that follows prints no stack. */
void callers_append(char *message, size_t size);

/* A setup function for cmocka: the next failure prints its callers. Returns 0. */
int callers_set_up(void **state);

#endif

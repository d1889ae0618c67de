/* assertions.h - cmocka's assertions, redefined so that a failure shows the expression beside both
 * values. unit.h includes this file after cmocka.h. Each argument is evaluated once. */
#ifndef HEARSAY_TESTS_ASSERTIONS_H
#define HEARSAY_TESTS_ASSERTIONS_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

/* The place of an assertion, and the source text of its arguments. */
struct assertion {
  const char *file;
  int line;
  const char *got;
  const char *expected;
};

#define ASSERTION(got, expected) ((struct assertion){__FILE__, __LINE__, got, expected})

#undef assert_true
#undef assert_false
#undef assert_null
#undef assert_non_null
#undef assert_int_equal
#undef assert_int_not_equal
#undef assert_ptr_equal
#undef assert_in_range
#undef assert_string_equal
#undef assert_string_not_equal
#undef assert_memory_equal
#undef fail_msg

#define assert_true(c) unit_holds(ASSERTION(#c, "true"), (uintmax_t)(c) != 0, "false")
#define assert_false(c) unit_holds(ASSERTION(#c, "false"), (uintmax_t)(c) == 0, "true")
#define assert_non_null(p) unit_holds(ASSERTION(#p, "a pointer"), (uintptr_t)(p) != 0, "NULL")
#define assert_null(p) unit_pointers(ASSERTION(#p, "NULL"), (uintptr_t)(p), 0)
#define assert_ptr_equal(a, b) unit_pointers(ASSERTION(#a, #b), (uintptr_t)(a), (uintptr_t)(b))
#define assert_int_equal(a, b) \
  unit_integers(ASSERTION(#a, #b), (uintmax_t)(a), (uintmax_t)(b), true)
#define assert_int_not_equal(a, b) \
  unit_integers(ASSERTION(#a, #b), (uintmax_t)(a), (uintmax_t)(b), false)
#define assert_in_range(value, min, max) \
  unit_range(ASSERTION(#value, ""), (uintmax_t)(value), (uintmax_t)(min), (uintmax_t)(max))
#define assert_string_equal(a, b) \
  unit_strings(ASSERTION(#a, #b), (const char *)(a), (const char *)(b), true)
#define assert_string_not_equal(a, b) \
  unit_strings(ASSERTION(#a, #b), (const char *)(a), (const char *)(b), false)
#define assert_memory_equal(a, b, size) unit_memory(ASSERTION(#a, #b), (a), (b), (size))
#define fail_msg(...) unit_fail(ASSERTION("", ""), __VA_ARGS__)

/* Compares a slice with another slice, or with a zero-terminated text. */
#define assert_slice_equal(...) \
  unit_slices(ASSERTION("the first of (" #__VA_ARGS__ ")", ""), __VA_ARGS__)
#define assert_slice(slice, text) unit_slices(ASSERTION(#slice, #text), slice, slice_of(text))

void unit_pointers(struct assertion at, uintptr_t got, uintptr_t expected);
void unit_integers(struct assertion at, uintmax_t got, uintmax_t expected, bool must_be_equal);
void unit_range(struct assertion at, uintmax_t got, uintmax_t min, uintmax_t max);
void unit_strings(struct assertion at, const char *got, const char *expected, bool must_be_equal);
void unit_memory(struct assertion at, const void *got, const void *expected, size_t size);
void unit_slices(struct assertion at, struct slice got, struct slice expected);

/* Ends the running test with a message. */
__attribute__((noreturn, format(printf, 2, 3))) void unit_fail(struct assertion at,
                                                               const char *format, ...);

/* This function is inline so that the static analyzer knows that the condition holds after it. */
static inline void unit_holds(struct assertion at, bool holds, const char *value)
{
  if (!holds)
    unit_fail(at, "%s is %s, expected %s", at.got, value, at.expected);
}

#endif

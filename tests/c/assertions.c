#include "unit.h"

#include "callers.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MESSAGE_BYTES = 4096, VALUE_BYTES = 1024 };

/* A value as it would be written in C. A long value is cut. */
struct shown {
  char text[VALUE_BYTES];
};

void unit_fail(struct assertion at, const char *format, ...)
{
  char message[2 * MESSAGE_BYTES];
  va_list arguments;
  va_start(arguments, format);
  (void)vsnprintf(message, MESSAGE_BYTES, format, arguments);
  va_end(arguments);
  callers_append(message, sizeof message);
#ifdef cm_print_error /* a macro since cmocka 2, whose _assert_true appends "is not true" */
  cmocka_print_error("%s\n", message);
  _fail(at.file, at.line);
#else
  _assert_true(0, message, at.file, at.line);
#endif
  abort(); /* not reached: cmocka jumps out of a failed assertion */
}

/* The type of the value is lost, so a large number also appears in hexadecimal. */
static struct shown show_integer(uintmax_t value)
{
  struct shown shown;
  const intmax_t number = (intmax_t)value;
  if (number >= INT32_MIN && number <= UINT32_MAX)
    (void)snprintf(shown.text, sizeof shown.text, "%jd", number);
  else
    (void)snprintf(shown.text, sizeof shown.text, "%jd (%#jx)", number, value);
  return shown;
}

static struct shown show_pointer(uintptr_t value)
{
  struct shown shown = {"NULL"};
  if (value != 0)
    (void)snprintf(shown.text, sizeof shown.text, "%#" PRIxPTR, value);
  return shown;
}

static struct shown show_text(struct slice text)
{
  struct shown shown = {"\""};
  size_t used = 1, i = 0;
  for (; i < text.length && used < sizeof shown.text - sizeof "\\xff\".."; i++) {
    const unsigned char byte = (unsigned char)text.data[i];
    char *end = shown.text + used;
    if (byte == '\n' || byte == '"' || byte == '\\')
      used += (size_t)snprintf(end, sizeof "\\n", "\\%c", byte == '\n' ? 'n' : byte);
    else if (byte < ' ' || byte > '~')
      used += (size_t)snprintf(end, sizeof "\\xff", "\\x%02x", byte);
    else
      shown.text[used++] = (char)byte;
  }
  (void)snprintf(shown.text + used, sizeof shown.text - used, "\"%s", i < text.length ? ".." : "");
  return shown;
}

static struct shown show_string(const char *string)
{
  return string == NULL ? show_pointer(0) : show_text(slice_of(string));
}

/* Some authors write the expected value first. Then the second argument is the one to name. */
static void fail_unequal(struct assertion at, struct shown got, struct shown expected)
{
  if (strcmp(at.got, got.text) == 0)
    unit_fail(at, "%s is %s, expected %s", at.expected, expected.text, got.text);
  else
    unit_fail(at, "%s is %s, expected %s", at.got, got.text, expected.text);
}

static void fail_equal(struct assertion at, struct shown value)
{
  unit_fail(at, "%s is %s, expected another value", at.got, value.text);
}

void unit_pointers(struct assertion at, uintptr_t got, uintptr_t expected)
{
  if (got != expected)
    fail_unequal(at, show_pointer(got), show_pointer(expected));
}

void unit_integers(struct assertion at, uintmax_t got, uintmax_t expected, bool must_be_equal)
{
  if (must_be_equal && got != expected)
    fail_unequal(at, show_integer(got), show_integer(expected));
  else if (!must_be_equal && got == expected)
    fail_equal(at, show_integer(got));
}

void unit_range(struct assertion at, uintmax_t got, uintmax_t min, uintmax_t max)
{
  if (got >= min && got <= max)
    return;
  const struct shown value = show_integer(got), from = show_integer(min), to = show_integer(max);
  unit_fail(at, "%s is %s, expected %s to %s", at.got, value.text, from.text, to.text);
}

void unit_strings(struct assertion at, const char *got, const char *expected, bool must_be_equal)
{
  if (got == NULL || expected == NULL || (must_be_equal && strcmp(got, expected) != 0))
    fail_unequal(at, show_string(got), show_string(expected));
  else if (!must_be_equal && strcmp(got, expected) == 0)
    fail_equal(at, show_string(got));
}

void unit_memory(struct assertion at, const void *got, const void *expected, size_t size)
{
  const unsigned char *a = got, *b = expected;
  for (size_t i = 0; i < size; i++) {
    if (a[i] != b[i]) {
      unit_fail(at, "byte %zu of %s is 0x%02x, expected 0x%02x", i, at.got, a[i], b[i]);
      return;
    }
  }
}

void unit_slices(struct assertion at, struct slice got, struct slice expected)
{
  if (!slice_equal(got, expected))
    fail_unequal(at, show_text(got), show_text(expected));
}

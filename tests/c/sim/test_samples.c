#include "unit.h"

#include "sim/observers/samples.h"

#include <string.h>

TEST(only_the_latest_messages_stay_and_they_are_cut)
{
  static struct samples s;
  static char long_line[2 * SAMPLES_BYTES];
  memset(long_line, 'x', sizeof long_line);
  samples_see(&s, SLICE("first"));
  assert_string_equal(s.lines[0], "first");
  assert_string_equal(s.lines[1], "");
  for (int i = 0; i < SAMPLES_KEPT * SAMPLES_STRIDE; i++)
    samples_see(&s, (struct slice){long_line, sizeof long_line});
  for (int i = 0; i < SAMPLES_KEPT; i++)
    assert_int_equal(strlen(s.lines[i]), SAMPLES_BYTES - 1);
}

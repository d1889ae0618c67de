#include "unit.h"

#include "sim/observers/samples.h"

#include <string.h>

TEST(a_long_message_keeps_its_type_and_its_short_fields)
{
  static struct samples s;
  struct bytes line = {};
  assert_int_equal(bytes_format(&line, "{\"src\":\"n0\",\"body\":{\"all\":\"%*s\"", 998, ""), 0);
  for (int i = 0; i < 100; i++)
    assert_int_equal(bytes_format(&line, ",\"f%d\":1", i), 0);
  assert_int_equal(bytes_format(&line, ",\"type\":\"gossip\"}}"), 0);
  samples_see(&s, bytes_slice(&line));
  assert_non_null(
    strstr(s.lines[0], "{\"src\":\"n0\",\"body\":{\"all\":\"<1000 bytes>\",\"f0\":1,"));
  assert_non_null(strstr(s.lines[0], ":1,\"type\":\"gossip\"}}"));
  bytes_free(&line);
}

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

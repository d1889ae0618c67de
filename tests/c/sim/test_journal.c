#include "unit.h"

#include "network_fixture.h"

#include <stdio.h>

TEST(the_journal_has_a_line_for_each_event)
{
  struct network_fixture f;
  struct bytes journal = {0};
  char expected[512];
  network_open(&f, 1);
  network_tell(&f, 'a', 'b', "{\"not\":\"in it\"}", 0);
  network_pass(&f, 0);
  uint64_t fingerprint = f.network.fingerprint;
  f.network.journal = &journal;
  network_tell(&f, 'a', 'b', "{\"n\":1}", 2);
  network_tell(&f, 'k', 'b', "{\"n\":2}\n", 0);
  network_pass(&f, 2);
  (void)snprintf(expected, sizeof expected,
                 "{\"time\":%d,\"event\":\"send\",\"id\":1,\"message\":{\"n\":1}}\n"
                 "{\"time\":%d,\"event\":\"send\",\"id\":2,\"message\":{\"n\":2}}\n"
                 "{\"time\":%d,\"event\":\"recv\",\"id\":1,\"message\":{\"n\":1}}\n"
                 "{\"time\":%d,\"event\":\"recv\",\"id\":2,\"message\":{\"n\":2}}\n",
                 (int)f.start_us, (int)f.start_us, (int)f.start_us + 2000, (int)f.start_us + 2000);
  assert_int_equal(bytes_append_byte(&journal, '\0'), 0);
  assert_string_equal(journal.data, expected);
  assert_true(f.network.fingerprint != fingerprint);
  bytes_free(&journal);
  network_close(&f);
}

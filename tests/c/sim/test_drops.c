#include "unit.h"

#include "sim/network/drops.h"

TEST(appends_a_line_for_each_drop)
{
  struct bytes record = {0};
  drops_write(&record, 1500000, 42, DROP_PARTITION);
  drops_write(&record, 1500001, 42, DROP_CLIENT_GONE);
  assert_int_equal(bytes_append_byte(&record, '\0'), 0);
  assert_string_equal(record.data, "{\"time\":1500000,\"id\":42,\"reason\":\"partition\"}\n"
                                   "{\"time\":1500001,\"id\":42,\"reason\":\"client-gone\"}\n");
  bytes_free(&record);
}

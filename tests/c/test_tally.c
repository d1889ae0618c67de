#include "base/tally.h"
#include "unit.h"

TEST(counts_by_name_and_number)
{
  struct tally t = {0};
  for (int i = 0; i < 3000; i++)
    tally_add(&t, i % 2 == 0 ? SLICE("even") : SLICE("odd"), i % 1000 / 2, 2);
  int count = 0;
  for (const struct tally_row *row = t.first; row != NULL; row = row->next, count++) {
    assert_string_equal(row->name, count % 2 == 0 ? "even" : "odd");
    assert_int_equal(row->number, count / 2);
    assert_int_equal(row->count, 6);
  }
  assert_int_equal(count, 1000);
  tally_free(&t);
  assert_null(t.first);
}

/* A set of blocks against an array. */
#include "unit.h"

#include "base/rng.h"
#include "sim/disk/blocks.h"

enum { BLOCKS = 40 };

static void assert_same(const struct blocks *b, const char has[BLOCKS], int first, int end)
{
  int count = 0, last = end - 1, missing = first;
  for (int i = first; i < end; i++)
    count += has[i];
  while (last >= 0 && !has[last])
    last--;
  for (int skipped = 0; (missing < BLOCKS && has[missing]) || skipped++ < end % 4;)
    missing++;
  assert_int_equal(blocks_count(b, first, end), count);
  assert_int_equal(blocks_last_below(b, end), last);
  assert_int_equal(blocks_find_missing(b, first, end % 4), missing);
}

TEST(agrees_with_an_array)
{
  struct blocks b = {0};
  struct rng random;
  char has[BLOCKS] = {0};
  rng_init(&random, 1, "blocks");
  for (int step = 0; step < 5000; step++) {
    const int first = (int)rng_below(&random, BLOCKS - 5), count = (int)rng_below(&random, 6);
    const int is_member = (int)rng_below(&random, 2);
    assert_int_equal(blocks_set(&b, first, first + count, is_member), 0);
    memset(has + first, is_member, (size_t)count);
    assert_same(&b, has, (int)rng_below(&random, BLOCKS), (int)rng_below(&random, BLOCKS));
  }
  blocks_free(&b);
}

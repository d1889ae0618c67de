#include "unit.h"

#include "sim/network/walls.h"

static int64_t add(struct walls *w, size_t receiver, size_t sender)
{
  struct wall *wall = walls_add(w, 4);
  assert_non_null(wall);
  wall->roles[receiver] |= WALL_RECEIVER;
  wall->roles[sender] |= WALL_SENDER;
  return wall->number;
}

TEST(a_wall_blocks_one_direction_and_no_later_endpoint)
{
  struct walls w = {0};
  (void)add(&w, 0, 1);
  assert_true(walls_block(&w, 0, 1));
  assert_false(walls_block(&w, 1, 0));
  assert_false(walls_block(&w, 0, 2));
  assert_false(walls_block(&w, 0, 4));
  assert_false(walls_block(&w, 4, 1));
  walls_free(&w);
}

TEST(walls_add_up_and_end_one_by_one)
{
  struct walls w = {0};
  const int64_t first = add(&w, 0, 1), second = add(&w, 0, 1);
  (void)add(&w, 2, 3);
  assert_false(walls_block(&w, 0, 3));
  walls_remove(&w, second);
  walls_remove(&w, second);
  assert_true(walls_block(&w, 0, 1));
  walls_remove(&w, first);
  assert_false(walls_block(&w, 0, 1));
  assert_true(walls_block(&w, 2, 3));
  walls_free(&w);
  assert_false(walls_block(&w, 2, 3));
  assert_true(add(&w, 0, 1) > second);
  walls_free(&w);
}

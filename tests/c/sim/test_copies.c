#include "unit.h"

#include "sim/observers/copies.h"

static void store(struct copies *c, const char *node, const char *subject, const char *number)
{
  const struct statement s = {.subject = slice_of(subject), .value = slice_of(number)};
  assert_int_equal(copies_store(c, &s, node), 0);
}

static int confirms(const struct copies *c, const char *subject, const char *number_and_node)
{
  const struct statement s = {.subject = slice_of(subject), .value = slice_of(number_and_node)};
  return copies_confirm(c, &s);
}

TEST(confirms_up_to_the_highest_number_that_a_node_has_stored)
{
  struct copies c = {0};
  store(&c, "n1", "term 2", "7");
  store(&c, "n1", "term 2", "3");
  assert_true(confirms(&c, "term 2", "7 n1"));
  assert_false(confirms(&c, "term 2", "8 n1"));
  assert_false(confirms(&c, "term 3", "1 n1"));
  copies_free(&c);
}

TEST(confirms_anything_only_of_a_node_that_has_stated_nothing)
{
  struct copies c = {0};
  store(&c, "n1", "term 2", "7");
  assert_true(confirms(&c, "term 2", "9 n2"));
  store(&c, "n2", "term 2", "0");
  assert_false(confirms(&c, "term 2", "7 n2"));
  copies_free(&c);
}

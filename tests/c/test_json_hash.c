#include "unit.h"

#include "wire/json_hash.h"

static uint64_t hash(const char *text, int splits_items)
{
  uint64_t result;
  assert_null(json_hash(slice_of(text), splits_items, &result));
  return result;
}

TEST(ignores_order_and_spelling)
{
  assert_true(hash("{\"a\":[1,2],\"b\":\"x y\"}", 0) ==
              hash("{\"b\":\"y \\u0078\", \"a\":[2.0,1], \"c\":[]}", 0));
}

TEST(reads_a_string_of_json_as_json)
{
  const uint64_t first = hash("\"{\\\"a\\\":1,\\\"b\\\":2}\"", 0);
  assert_true(first == hash("\"{\\\"b\\\":2, \\\"a\\\":1}\"", 0));
  assert_true(first != hash("\"{\\\"a\\\":2,\\\"b\\\":1}\"", 0));
}

TEST(keeps_items_apart_unless_they_may_be_split)
{
  assert_true(hash("[[1,2],[3]]", 0) == hash("[[3]]", 0) + hash("[[2,1]]", 0));
  assert_true(hash("[[1,2],[3]]", 0) != hash("[[1],[2,3]]", 0));
  assert_true(hash("[[1,2],[3]]", 1) == hash("[[1],[2,3]]", 1));
}

TEST(refuses_each_cut_of_a_text)
{
  struct slice text = SLICE("{\"a\\n\":[1.5e300,null,true,\"[\\\"b\\\\\"]}");
  uint64_t result;
  assert_null(json_hash(text, 0, &result));
  while (text.length-- > 0)
    assert_non_null(json_hash(text, 0, &result));
}

#include "unit.h"

#include "wire/json_hash.h"

static const enum json_share WHOLE = JSON_SHARE_WHOLE, ANY = JSON_SHARE_ANY;

static uint64_t hash(const char *text, enum json_share share)
{
  uint64_t result;
  assert_null(json_hash(slice_of(text), share, &result));
  return result;
}

TEST(ignores_order_and_spelling)
{
  assert_true(hash("{\"a\":[1,2],\"b\":\"x y\"}", WHOLE) ==
              hash("{\"b\":\"y \\u0078\", \"a\":[2.0,1], \"c\":[]}", WHOLE));
}

TEST(reads_a_string_of_json_as_json)
{
  const uint64_t first = hash("\"{\\\"a\\\":1,\\\"b\\\":2}\"", WHOLE);
  assert_true(first == hash("\"{\\\"b\\\":2, \\\"a\\\":1}\"", WHOLE));
  assert_true(first != hash("\"{\\\"a\\\":2,\\\"b\\\":1}\"", WHOLE));
}

TEST(keeps_items_apart_unless_they_may_be_split)
{
  assert_true(hash("[[1,2],[3]]", WHOLE) == hash("[[3]]", WHOLE) + hash("[[2,1]]", WHOLE));
  assert_true(hash("[[1,2],[3]]", WHOLE) != hash("[[1],[2,3]]", WHOLE));
  assert_true(hash("[[1,2],[3]]", ANY) == hash("[[1],[2,3]]", ANY));
}

TEST(merges_chunks_of_a_table_but_no_records)
{
  assert_true(hash("[{\"a\":1,\"b\":2},{\"c\":3}]", WHOLE) ==
              hash("[{\"c\":3,\"a\":1},{\"b\":2}]", WHOLE));
  assert_true(hash("[{\"k\":1,\"v\":2},{\"k\":3,\"v\":4}]", WHOLE) !=
              hash("[{\"k\":1,\"v\":4},{\"k\":3,\"v\":2}]", WHOLE));
}

TEST(adds_up_parts_that_are_strings)
{
  assert_true(hash("\"a=1,b=2\"", ANY) == hash("\"b=2\"", ANY) + hash("\"a=1\"", ANY));
  assert_true(hash("\"[1]\\n[2]\"", ANY) == hash("\"[2]\"", ANY) + hash("\"[1]\"", ANY));
  assert_true(hash("[\"[1,2]\"]", ANY) == hash("[\"[2]\"]", ANY) + hash("[\"[1]\"]", ANY));
  assert_true(hash("\"a=1\"", ANY) != hash("\"a=2\"", ANY));
}

TEST(splits_only_the_outermost_string_at_slashes)
{
  assert_true(hash("\"a/b\"", WHOLE) == hash("\"b/a\"", WHOLE));
  assert_true(hash("[\"a/b\"]", WHOLE) != hash("[\"b/a\"]", WHOLE));
}

TEST(counts_every_byte_of_a_string)
{
  assert_true(hash("\"\\u0001\"", WHOLE) != hash("\"\\u0002\"", WHOLE));
  assert_true(hash("\"x&y\"", WHOLE) != hash("\"x|y\"", WHOLE));
  assert_true(hash("\"\\\\users\\\\a\"", WHOLE) != hash("\"\\\\users\\\\b\"", WHOLE));
  assert_true(hash("\"\\\\u1\"", WHOLE) != hash("\"\\\\u2\"", WHOLE));
}

TEST(takes_keys_exactly)
{
  assert_true(hash("{\"1:2\":5}", WHOLE) != hash("{\"2:1\":5}", WHOLE));
  assert_true(hash("{\"a\":{}}", JSON_SHARE_MEMBERS) != hash("{}", JSON_SHARE_MEMBERS));
}

TEST(refuses_each_cut_of_a_text)
{
  struct slice text = SLICE("{\"a\\n\":[1.5e300,null,true,\"[\\\"b\\\\\"]}");
  uint64_t result;
  assert_null(json_hash(text, WHOLE, &result));
  while (text.length-- > 0)
    assert_non_null(json_hash(text, WHOLE, &result));
}

#include "unit.h"

#include "base/hash.h"
#include "base/rng.h"
#include "failing_alloc.h"
#include "store/seen.h"
#include "unhash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* seen_add_text with a zero-terminated text. */
static int seen_add_string(struct seen *s, const char *text)
{
  return seen_add_text(s, slice_of(text));
}

/* A new set of the integers `from` to `to` - 1. */
static struct seen *seen_of(int64_t from, int64_t to)
{
  struct seen *s = seen_new();
  assert_non_null(s);
  for (int64_t value = from; value < to; value++)
    assert_int_equal(seen_add_int(s, value), 1);
  return s;
}

/* The text of value number `index`, from 0; empty if there are fewer. */
static struct slice seen_at(const struct seen *s, size_t index)
{
  if (index >= seen_count(s))
    return SLICE("");
  struct slice text = seen_since(s, index), rest = seen_since(s, index + 1);
  text.length -= rest.length + (rest.length > 0); /* and a comma */
  return text;
}

static int seen_equal_digests(const struct seen *a, const struct seen *b)
{
  uint64_t x[SEEN_BUCKETS], y[SEEN_BUCKETS];
  seen_digest(a, SEEN_BUCKETS, x);
  seen_digest(b, SEEN_BUCKETS, y);
  return memcmp(x, y, sizeof x) == 0;
}

/* Adds integers from a text like that of seen_since. Returns their number. */
static size_t seen_add_list(struct seen *s, struct slice list)
{
  size_t count = 0;
  for (size_t start = 0; start < list.length; count++) {
    size_t end = start;
    while (end < list.length && list.data[end] != ',')
      end++;
    assert_true(end > start);
    assert_true(seen_add_text(s, (struct slice){list.data + start, end - start}) >= 0);
    start = end + 1;
    assert_int_not_equal(start, list.length); /* no comma at the end */
  }
  return count;
}

TEST(text_of_an_integer_is_that_integer)
{
  static const int64_t integers[] = {0,   17,        -3,        10,         INT64_MAX,
                                     -10, INT64_MIN, 999999999, 1000000000, -1};
  for (size_t i = 0; i < COUNT_OF(integers); i++) {
    char text[32];
    (void)snprintf(text, sizeof text, "%" PRId64, integers[i]);
    struct seen *by_int = seen_new(), *by_text = seen_new();
    assert_int_equal(seen_add_int(by_int, integers[i]), 1);
    assert_int_equal(seen_add_string(by_int, text), 0);
    assert_int_equal(seen_has_text(by_int, slice_of(text)), 1);
    assert_int_equal(seen_add_string(by_text, text), 1);
    assert_int_equal(seen_add_int(by_text, integers[i]), 0);
    assert_int_equal(seen_has_int(by_text, integers[i]), 1);
    assert_slice(seen_since(by_int, 0), text);
    assert_slice(seen_since(by_text, 0), text);
    assert_true(seen_equal_digests(by_int, by_text));
    seen_free(by_int);
    seen_free(by_text);
  }
}

TEST(integers_beyond_64_bits_are_texts)
{
  static const char *const texts[] = {"9223372036854775808", "-9223372036854775809",
                                      "18446744073709551616", "18446744073709551617",
                                      "100000000000000000000000000000000000000"};
  struct seen *s = seen_new();
  for (size_t i = 0; i < 5; i++)
    assert_int_equal(seen_add_string(s, texts[i]), 1);
  assert_int_equal(seen_has_int(s, INT64_MIN), 0);
  assert_int_equal(seen_has_int(s, INT64_MAX), 0);
  assert_int_equal(seen_has_int(s, 0), 0);
  assert_int_equal(seen_has_int(s, 1), 0);
  for (size_t i = 0; i < 5; i++)
    assert_slice(seen_at(s, i), texts[i]);
  seen_free(s);
}

TEST(an_integer_and_a_text_of_one_hash_differ)
{
  struct slice text = SLICE("\"collision\"");
  int64_t twin = (int64_t)unhash_u64(hash_bytes(text.data, text.length, 0));
  assert_true(hash_u64((uint64_t)twin) == hash_bytes(text.data, text.length, 0));
  for (int text_first = 0; text_first < 2; text_first++) {
    struct seen *s = seen_new();
    assert_int_equal(text_first ? seen_add_text(s, text) : seen_add_int(s, twin), 1);
    assert_int_equal(seen_has_int(s, twin), !text_first);
    assert_int_equal(seen_has_text(s, text), text_first);
    assert_int_equal(text_first ? seen_add_int(s, twin) : seen_add_text(s, text), 1);
    assert_int_equal(seen_has_int(s, twin), 1);
    assert_int_equal(seen_has_text(s, text), 1);
    assert_int_equal(seen_count(s), 2);
    seen_free(s);
  }
}

TEST(two_texts_of_one_hash_differ)
{
  char a[16], b[16];
  unhash_collision('a', a, 'b', b);
  struct slice first = {a, sizeof a}, second = {b, sizeof b};
  struct seen *s = seen_new();
  assert_int_equal(seen_add_text(s, first), 1);
  assert_int_equal(seen_has_text(s, second), 0);
  assert_int_equal(seen_add_text(s, second), 1);
  assert_int_equal(seen_add_text(s, first), 0);
  seen_free(s);
}

/* Tries each call with the first, second, .. allocation failing. */
TEST(out_of_memory_leaves_the_set_unchanged)
{
  struct seen *s = NULL;
  for (long n = 0; s == NULL; n++) {
    failing_alloc_after(n);
    s = seen_new();
    failing_alloc_off();
    assert_int_equal(s != NULL, n == 3);
  }
  struct seen *twin = seen_new(); /* always has enough memory */
  size_t failures = 0;
  for (int64_t value = 0; value < 1000; value++) {
    char text[32];
    const char *quote = value % 3 == 0 ? "\"" : "";
    (void)snprintf(text, sizeof text, "%s%" PRId64 "%s", quote, value, quote);
    for (long n = 0;; n++) {
      failing_alloc_after(n);
      int result = seen_add_string(s, text);
      failing_alloc_off();
      if (result == 1)
        break;
      failures++;
      assert_int_equal(result, -1);
      assert_int_equal(seen_has_text(s, slice_of(text)), 0);
      assert_int_equal(seen_count(s), value);
      assert_slice_equal(seen_since(s, 0), seen_since(twin, 0));
      assert_true(seen_equal_digests(s, twin));
      for (size_t i = 0; i < seen_count(s); i++)
        assert_int_equal(seen_has_text(s, seen_at(twin, i)), 1);
    }
    assert_int_equal(seen_add_string(twin, text), 1);
    assert_slice_equal(seen_since(s, 0), seen_since(twin, 0));
    assert_true(seen_equal_digests(s, twin));
  }
  assert_true(failures >= 7 * 2 + 7); /* 7 times a larger table, and text */
  seen_free(s);
  seen_free(twin);
}

static size_t random_value(struct rng *r, char *text, size_t size)
{
  int64_t number = (int64_t)rng_below(r, 400) - 200;
  switch (rng_below(r, 6)) {
  case 0:
    return (size_t)snprintf(text, size, "%" PRId64 ".5", number);
  case 1:
    return (size_t)snprintf(text, size, "\"%" PRId64 "\"", number);
  case 2:
    return (size_t)snprintf(text, size, "[%" PRId64 "]", number);
  case 3:
    return (size_t)snprintf(text, size, "{\"longer, so that the text grows\":%" PRId64 "}", number);
  default:
    return (size_t)snprintf(text, size, "%" PRId64, number);
  }
}

static void model(uint64_t seed)
{
  enum { STEPS = 3000 };
  char (*list)[80] = malloc(STEPS * sizeof *list);
  assert_non_null(list);
  struct bytes joined = {0};
  size_t starts[STEPS];
  size_t count = 0;
  struct rng r;
  rng_init(&r, seed, "seen");
  struct seen *s = seen_new();
  for (int step = 0; step < STEPS; step++) {
    char text[80];
    struct slice value = {text, random_value(&r, text, sizeof text)};
    int known = 0;
    for (size_t i = 0; i < count && !known; i++)
      known = strcmp(list[i], text) == 0;
    assert_int_equal(seen_has_text(s, value), known);
    char *end;
    int64_t integer = strtoll(text, &end, 10);
    int is_integer = *end == '\0';
    if (is_integer)
      assert_int_equal(seen_has_int(s, integer), known);
    int by_int = is_integer && rng_below(&r, 2) == 0;
    assert_int_equal(by_int ? seen_add_int(s, integer) : seen_add_text(s, value), !known);
    if (!known) {
      memcpy(list[count], text, value.length + 1);
      if (count > 0)
        assert_int_equal(bytes_append_byte(&joined, ','), 0);
      starts[count++] = joined.length;
      assert_int_equal(bytes_append_slice(&joined, value), 0);
    }
    assert_int_equal(seen_count(s), count);
    size_t i = (size_t)rng_below(&r, count);
    assert_slice(seen_at(s, i), list[i]);
    assert_slice_equal(seen_since(s, i),
                       /* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): it has a value */
                       (struct slice){joined.data + starts[i], joined.length - starts[i]});
    assert_slice_equal(seen_since(s, 0), bytes_slice(&joined));
  }
  seen_free(s);
  bytes_free(&joined);
  free(list);
}

TEST(behaves_like_a_list)
{
  for (uint64_t seed = 1; seed <= 5; seed++)
    model(seed);
}

/* Nodes compare digests over the network, so all versions must agree. */
TEST(digests_stay_what_they_were)
{
  struct seen *s = seen_of(-10, 10);
  uint64_t digest[1];
  assert_int_equal(seen_add_string(s, "\"a\""), 1);
  assert_int_equal(seen_add_string(s, "{\"key\":[1.5,null]}"), 1);
  seen_digest(s, 1, digest);
  assert_true(digest[0] == 0x57b89da91430f5d0u);
  seen_free(s);
}

/* A small set adds its sums up on demand, and a larger one keeps them. */
TEST(the_digest_of_a_growing_set_is_the_sum_of_its_values)
{
  struct seen *all = seen_of(0, 0);
  uint64_t sum = 0, digest[1];
  for (int64_t i = 0; i < 300; i++) {
    struct seen *one = seen_of(i, i + 1);
    seen_digest(one, 1, digest);
    seen_free(one);
    sum += digest[0];
    assert_int_equal(seen_add_int(all, i), 1);
    seen_digest(all, 1, digest);
    assert_true(digest[0] == sum);
  }
  seen_free(all);
}

TEST(difference_is_what_lies_in_differing_buckets)
{
  struct seen *s = seen_of(0, 1000);
  struct bytes out = {0};
  uint64_t theirs[SEEN_BUCKETS];
  size_t total = 0, failures = 0;
  for (size_t bucket = 0; bucket < 16; bucket++) {
    seen_digest(s, 16, theirs);
    theirs[bucket] ^= 1;
    size_t count;
    assert_int_equal(bytes_append_slice(&out, SLICE("before:")), 0);
    failing_alloc_after(0);
    int result = seen_difference(s, 16, theirs, &out, &count);
    failing_alloc_off();
    if (result == 0) /* there was room already */
      out.length = 7;
    failures += result != 0;
    assert_slice(bytes_slice(&out), "before:");
    assert_int_equal(seen_difference(s, 16, theirs, &out, &count), 0);
    assert_slice_equal((struct slice){out.data, 7}, SLICE("before:"));
    struct seen *part = seen_new();
    assert_int_equal(seen_add_list(part, (struct slice){out.data + 7, out.length - 7}), count);
    assert_int_equal(seen_count(part), count);
    uint64_t digests[16];
    seen_digest(part, 16, digests);
    for (size_t i = 0; i < 16; i++)
      assert_true(digests[i] == (i == bucket ? theirs[i] ^ 1 : 0));
    total += count;
    out.length = 0;
    seen_free(part);
  }
  assert_int_equal(total, 1000);
  assert_true(failures > 0);
  seen_digest(s, 16, theirs);
  assert_int_equal(seen_difference(s, 16, theirs, &out, &total), 0);
  assert_int_equal(total + out.length, 0);
  bytes_free(&out);
  seen_free(s);
}

TEST(a_truncated_set_is_as_it_was)
{
  for (int64_t count = 0; count < 3000; count = 3 * count + 1) {
    struct seen *s = seen_new();
    uint64_t before[16], after[16];
    for (int64_t i = 0; i < count; i++)
      assert_int_equal(seen_add_int(s, i), 1);
    seen_digest(s, 16, before);
    const size_t bytes = seen_bytes(s);
    for (int64_t i = count; i < 20000; i++)
      assert_int_equal(seen_add_int(s, i), 1);
    seen_truncate(s, (size_t)count);
    seen_digest(s, 16, after);
    assert_memory_equal(before, after, sizeof before);
    assert_true(seen_bytes(s) < 4 * bytes + 4096);
    for (int64_t i = 0; i < 20000; i++)
      assert_int_equal(seen_add_int(s, i), i >= count);
    seen_free(s);
  }
}

#include "unit.h"

#include "base/rng.h"
#include "failing_alloc.h"
#include "store/log.h"
#include "unhash.h"

#include <stdio.h>
#include <string.h>

/* log_insert and log_append with zero-terminated texts. */
static int insert(struct log *l, const char *key, int64_t offset, const char *value)
{
  return log_insert(l, slice_of(key), offset, slice_of(value));
}

static int64_t append(struct log *l, const char *key, const char *value)
{
  return log_append(l, slice_of(key), slice_of(value));
}

static void assert_read(const struct log *l, const char *key, int64_t from, int64_t below,
                        size_t max, const char *text, size_t count, int64_t next)
{
  struct bytes joined = {0};
  struct entries_range range;
  assert_int_equal(
    log_read(l, slice_of(key), (struct log_query){from, below, max, SIZE_MAX}, &joined, &range), 0);
  assert_slice(range.text, text);
  bytes_free(&joined);
  assert_int_equal(range.count, count);
  assert_int_equal(range.next, next);
}

TEST(offsets_end_below_the_largest_integer)
{
  struct log *l = log_new();
  assert_int_equal(insert(l, "a", LOG_OFFSET_MAX - 1, "1"), 1);
  assert_int_equal(append(l, "a", "2"), LOG_OFFSET_MAX);
  assert_int_equal(append(l, "a", "3"), LOG_FULL);
  assert_int_equal(log_key(l, SLICE("a")).count, 2);
  assert_read(l, "a", 0, INT64_MAX, SIZE_MAX, "[9223372036854775805,1],[9223372036854775806,2]", 2,
              INT64_MAX);
  assert_read(l, "a", INT64_MAX, INT64_MAX, SIZE_MAX, "", 0, INT64_MAX);
  log_free(l);
}

TEST(lists_keys_in_byte_order)
{
  struct log *l = log_new();
  static const char name[] = {'a', '\0', 'b'};
  assert_int_equal(append(l, "k2", "1"), 0);
  assert_int_equal(log_commit(l, SLICE("k10"), 1), 1);
  assert_int_equal(log_append(l, (struct slice){name, 3}, SLICE("1")), 0);
  assert_int_equal(log_append(l, (struct slice){NULL, 0}, SLICE("1")), 0);
  assert_int_equal(append(l, "\xff", "1"), 0);
  assert_int_equal(append(l, "a", "1"), 0);
  assert_int_equal(append(l, "k2", "2"), 1);
  assert_int_equal(log_commit(l, SLICE("k2"), 1), 1);
  struct slice keys[6];
  assert_int_equal(log_key_count(l), 6);
  log_keys(l, keys);
  assert_slice(keys[0], "");
  assert_slice(keys[1], "a");
  assert_slice_equal(keys[2], (struct slice){name, 3});
  assert_slice(keys[3], "k10");
  assert_slice(keys[4], "k2");
  assert_slice(keys[5], "\xff");
  log_free(l);
}

TEST(two_keys_of_one_hash_differ)
{
  char a[16], b[16];
  unhash_collision('a', a, 'b', b);
  struct slice first = {a, sizeof a}, second = {b, sizeof b};
  struct log *l = log_new();
  assert_int_equal(log_append(l, first, SLICE("1")), 0);
  assert_int_equal(log_key(l, second).last, -1);
  assert_int_equal(log_commit(l, second, 9), 9);
  assert_int_equal(log_append(l, first, SLICE("2")), 1);
  assert_int_equal(log_insert(l, second, 40, SLICE("3")), 1);
  assert_int_equal(log_key(l, first).last, 1);
  assert_int_equal(log_key(l, first).committed, -1);
  assert_int_equal(log_key(l, second).last, 40);
  assert_int_equal(log_key(l, second).committed, 9);
  assert_int_equal(log_key_count(l), 2);
  log_free(l);
}

TEST(out_of_memory_changes_nothing)
{
  char a[16], b[16];
  unhash_collision('a', a, 'b', b);
  struct slice first = {a, sizeof a}, second = {b, sizeof b};
  struct log *l = log_new();
  assert_int_equal(log_append(l, first, SLICE("1")), 0);
  size_t bytes = log_bytes(l);
  long n = 0;
  for (;; n++) {
    failing_alloc_after(n);
    int64_t offset = log_append(l, second, SLICE("2"));
    failing_alloc_off();
    assert_int_equal(log_key(l, first).count, 1);
    if (offset == 0)
      break;
    assert_int_equal(offset, LOG_NO_MEMORY);
    assert_int_equal(log_key_count(l), 1);
    assert_int_equal(log_bytes(l), bytes);
  }
  assert_int_equal(n, 4); /* the key, its text, its entries, its blocks */
  log_free(l);
}

TEST(a_trim_that_changes_nothing_makes_no_key)
{
  struct log *l = log_new();
  assert_int_equal(log_trim(l, SLICE("k"), 0), 0);
  assert_int_equal(log_key_count(l), 0);
  log_free(l);
}

TEST(a_trim_gives_memory_back)
{
  struct log *l = log_new();
  for (int i = 0; i < 100000; i++)
    assert_int_equal(append(l, "k", "1"), i);
  assert_int_equal(log_trim(l, SLICE("k"), 99999), 99999);
  assert_in_range(log_bytes(l), 0, 2000);
  assert_int_equal(append(l, "k", "2"), 100000);
  assert_read(l, "k", 0, INT64_MAX, SIZE_MAX, "[99999,1],[100000,2]", 2, 100001);
  log_free(l);
}

/* Checks a read of "k", in which each offset has the value 7. */
static void assert_dense(const struct log *l, int from, int count)
{
  struct bytes text = {0};
  for (int offset = from; offset < from + count; offset++)
    assert_int_equal(bytes_format(&text, "[%d,7],", offset), 0);
  text.length--;
  assert_int_equal(bytes_append_byte(&text, '\0'), 0);
  assert_read(l, "k", from, INT64_MAX, (size_t)count, text.data, (size_t)count, from + count);
  assert_read(l, "k", from, from + count, SIZE_MAX, text.data, (size_t)count, from + count);
  bytes_free(&text);
}

TEST(takes_many_blocks_in_any_order_while_allocations_fail)
{
  enum { COUNT = 5003 }; /* a prime, so each stride visits all offsets */
  static const int strides[] = {1, 2, COUNT - 1, 1931};
  for (size_t s = 0; s < sizeof strides / sizeof *strides; s++) {
    struct log *l = log_new();
    assert_int_equal(log_commit(l, SLICE("k"), 0), 0);
    const size_t empty_bytes = log_bytes(l);
    for (int i = 0; i < COUNT; i++) {
      int result = LOG_NO_MEMORY;
      for (long n = 0; result == LOG_NO_MEMORY; n++) {
        assert_int_equal(log_total(l), i);
        failing_alloc_after(n);
        result = insert(l, "k", i * strides[s] % COUNT, "7");
        failing_alloc_off();
      }
      assert_int_equal(result, 1);
    }
    for (int start = 0; start < COUNT; start += 700) {
      assert_int_equal(log_trim(l, SLICE("k"), start), start);
      assert_int_equal(log_total(l), COUNT - start);
      assert_int_equal(insert(l, "k", start + 50, "8"), LOG_CONFLICT);
      assert_dense(l, start, COUNT - start);
      assert_dense(l, start + 9, (COUNT - start) / 2);
    }
    assert_int_equal(log_trim(l, SLICE("k"), COUNT), COUNT);
    assert_int_equal(log_bytes(l), empty_bytes);
    log_free(l);
  }
}

TEST(an_insert_does_not_move_distant_entries)
{
  enum { COUNT = 8 * ENTRIES_A_BLOCK };
  const struct log_query last = {COUNT - 2, INT64_MAX, 1, SIZE_MAX};
  struct entries_range before, after;
  struct bytes unused = {0};
  struct log *l = log_new();
  for (int offset = 0; offset < COUNT; offset += 2)
    assert_int_equal(insert(l, "k", offset, "7"), 1);
  assert_int_equal(log_read(l, SLICE("k"), last, &unused, &before), 0);
  for (int offset = 1; offset < COUNT / 2; offset += 2)
    assert_int_equal(insert(l, "k", offset, "7"), 1);
  assert_int_equal(log_read(l, SLICE("k"), last, &unused, &after), 0);
  assert_int_equal(after.count, 1);
  assert_ptr_equal(before.text.data, after.text.data);
  log_free(l);
}

enum { KEYS = 3, OFFSETS = 60 };

struct model {
  struct slice key;
  const char *values[OFFSETS]; /* NULL: none */
  int64_t start, committed, last;
};

/* Compares all that the log reports about a key. */
static void compare(const struct log *l, const struct model *m, struct rng *r)
{
  int64_t from = (int64_t)rng_below(r, OFFSETS), below = (int64_t)rng_below(r, OFFSETS + 1);
  size_t max = (size_t)rng_below(r, 10), total = 0, found = 0;
  struct bytes text = {0};
  int64_t next = from;
  for (int64_t offset = 0; offset < OFFSETS; offset++) {
    if (m->values[offset] == NULL)
      continue;
    total++;
    if (offset < from || offset >= below || found == max)
      continue;
    char entry[100];
    (void)snprintf(entry, sizeof entry, "%s[%d,%s]", found++ == 0 ? "" : ",", (int)offset,
                   m->values[offset]);
    assert_int_equal(bytes_append_slice(&text, slice_of(entry)), 0);
    next = offset + 1;
  }
  struct bytes joined = {0};
  struct entries_range range;
  assert_int_equal(
    log_read(l, m->key, (struct log_query){from, below, max, SIZE_MAX}, &joined, &range), 0);
  assert_slice_equal(range.text, bytes_slice(&text));
  bytes_free(&joined);
  assert_int_equal(range.count, found);
  assert_int_equal(range.next, next);
  assert_int_equal(log_key(l, m->key).count, total);
  assert_int_equal(log_key(l, m->key).last, m->last);
  assert_int_equal(log_key(l, m->key).start, m->start);
  assert_int_equal(log_key(l, m->key).committed, m->committed);
  bytes_free(&text);
}

/* Changes the log, and the model too unless memory is out. Returns the result of the log. */
static int64_t change(struct log *l, struct model *m, uint64_t kind, int64_t offset,
                      const char *value)
{
  int64_t result, expected;
  if (kind == 0) {
    expected = m->committed > offset ? m->committed : offset;
    result = log_commit(l, m->key, offset);
    if (result >= 0)
      m->committed = result;
  } else if (kind == 1) {
    expected = m->start > offset ? m->start : offset;
    result = log_trim(l, m->key, offset);
    for (int64_t i = 0; i < result; i++)
      m->values[i] = NULL;
    if (result >= 0)
      m->start = result;
    if (m->last < m->start - 1)
      m->last = m->start - 1;
  } else if (kind < 4 && m->last + 1 < OFFSETS) {
    expected = m->last + 1;
    result = log_append(l, m->key, slice_of(value));
    if (result >= 0)
      m->values[m->last = result] = value;
  } else {
    const char *old = m->values[offset];
    expected = offset < m->start ? 0 : old == NULL ? 1 : strcmp(old, value) == 0 ? 0 : LOG_CONFLICT;
    result = log_insert(l, m->key, offset, slice_of(value));
    if (result == 1)
      m->values[offset] = value;
    if (result == 1 && offset > m->last)
      m->last = offset;
  }
  if (result != LOG_NO_MEMORY)
    assert_int_equal(result, expected);
  return result;
}

/* Tries each change with the first, second, .. allocation failing. */
TEST(behaves_like_an_array)
{
  static const char *const values[] = {"1", "2", "{\"a\":[1,2]}",
                                       "\"a longer text, so that buffers grow now and then\""};
  size_t failures = 0;
  for (uint64_t seed = 1; seed <= 300; seed++) {
    struct model models[KEYS];
    struct log *l = log_new();
    struct rng r;
    rng_init(&r, seed, "log");
    for (size_t i = 0; i < KEYS; i++)
      models[i] = (struct model){.key = {&"abc"[i], 1}, .committed = -1, .last = -1};
    for (int step = 0; step < 100; step++) {
      struct model *m = &models[rng_below(&r, KEYS)];
      uint64_t kind = rng_below(&r, 9);
      int64_t offset = (int64_t)rng_below(&r, kind == 1 ? 1 + (uint64_t)step / 2 : OFFSETS);
      const char *value = values[rng_below(&r, 4)];
      for (long n = 0;; n++) {
        failing_alloc_after(n);
        int64_t result = change(l, m, kind, offset, value);
        failing_alloc_off();
        compare(l, m, &r);
        if (result != LOG_NO_MEMORY)
          break;
        failures++;
      }
    }
    size_t total = 0;
    for (size_t i = 0; i < KEYS; i++) {
      compare(l, &models[i], &r);
      total += log_key(l, models[i].key).count;
    }
    assert_int_equal(log_total(l), total);
    log_free(l);
  }
  assert_true(failures > 1000);
}

TEST(an_undo_restores_entries_offsets_and_keys)
{
  struct log *l = log_new();
  for (int64_t offset = 0; offset < 4000; offset += 2)
    assert_int_equal(insert(l, "a", offset, "1"), 1);
  const size_t text_bytes = log_text_bytes(l);
  log_begin(l);
  for (int64_t offset = 1; offset < 6000; offset += 2)
    assert_int_equal(insert(l, "a", offset, "22"), 1);
  assert_int_equal(append(l, "b", "3"), 0);
  assert_int_equal(log_trim(l, SLICE("a"), 1501), 1501);
  assert_int_equal(log_commit(l, SLICE("a"), 7), 7);
  assert_int_equal(log_trim(l, SLICE("c"), 1), 1);
  assert_int_equal(log_trim(l, SLICE("a"), 9000), 9000);
  assert_int_equal(log_end(l, true), 0);
  const struct log_key a = log_key(l, SLICE("a"));
  assert_true(a.count == 2000 && a.last == 3998 && a.start == 0 && a.committed == -1);
  assert_true(log_key_count(l) == 1 && log_total(l) == 2000 && log_text_bytes(l) == text_bytes);
  assert_read(l, "a", 1497, 1503, 9, "[1498,1],[1500,1],[1502,1]", 3, 1503);
  log_begin(l);
  assert_int_equal(log_trim(l, SLICE("a"), 3998), 3998);
  assert_int_equal(log_end(l, false), 0);
  assert_read(l, "a", 0, INT64_MAX, 9, "[3998,1]", 1, 3999);
  log_free(l);
}

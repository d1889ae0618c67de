#include "unit.h"

#include "base/rng.h"
#include "failing_alloc.h"
#include "store/btree.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { KEYS = 3000, COPIES = 3, KEY_BYTES = 12 };

/* A tree, and what it should have: the value of each key, or 0. */
struct version {
  struct btree tree;
  int values[KEYS];
};

static struct slice key_of(int number, char buffer[static 32])
{
  return (struct slice){buffer, (size_t)snprintf(buffer, 32, "prefix:%05d", number)};
}

/* Sets a key to a value, or removes it if the value is 0. */
static int change(struct btree_pool *pool, struct btree *t, int number, int value)
{
  char buffer[32];
  const struct slice key = key_of(number, buffer);
  if (value == 0)
    return btree_remove(pool, t, key);
  struct btree_item *item = btree_item_new(pool, key, (struct slice){(char *)&value, sizeof value});
  if (item == nullptr)
    return -1;
  const int result = btree_put(pool, t, item);
  btree_item_release(pool, item);
  return result;
}

/* Compares a tree with its model, and reads it in order from the key `first` on. */
static bool is_as_modelled(const struct version *v, int first)
{
  char buffer[32];
  struct btree_cursor cursor;
  size_t count = 0;
  btree_seek(&cursor, &v->tree, key_of(first, buffer));
  for (int number = 0; number < KEYS; number++) {
    const struct btree_item *item = btree_get(&v->tree, key_of(number, buffer));
    if ((item == nullptr) != (v->values[number] == 0))
      return false;
    if (item == nullptr)
      continue;
    count++;
    if (memcmp(btree_text(item).data, &v->values[number], sizeof(int)) != 0 ||
        (number >= first && btree_next(&cursor) != item))
      return false;
  }
  return btree_next(&cursor) == nullptr && v->tree.count == count &&
         v->tree.data_bytes == count * (KEY_BYTES + sizeof(int));
}

struct model {
  struct rng rng;
  struct btree_pool pool;
  struct version now, copies[COPIES];
  int failures;
};

static int below(struct model *m, int bound)
{
  return (int)rng_below(&m->rng, (uint64_t)bound);
}

/* Makes a change, sometimes while allocations fail. */
static void try_change(struct model *m, int number, int value)
{
  if (below(m, 8) == 0)
    failing_alloc_after(below(m, 4));
  const int result = change(&m->pool, &m->now.tree, number, value);
  failing_alloc_off();
  if (result == 0)
    m->now.values[number] = value;
  else
    m->failures++;
}

/* Checks the tree and one of its copies. Then it replaces that copy, or goes back to it. */
static bool take_copy(struct model *m)
{
  struct version *from = &m->now, *to = &m->copies[below(m, COPIES)];
  if (!is_as_modelled(from, below(m, KEYS)) || !is_as_modelled(to, 0))
    return false;
  if (below(m, 10) == 0) {
    from = to;
    to = &m->now;
  }
  btree_clear(&m->pool, &to->tree);
  *to = *from;
  to->tree = btree_copy(&from->tree);
  return true;
}

static void run_model(uint64_t seed)
{
  static const int put_percents[] = {100, 0, 95, 50, 100, 3};
  struct model *m = calloc(1, sizeof *m);
  assert_non_null(m);
  rng_init(&m->rng, seed, "btree");
  for (size_t round = 0; round < COUNT_OF(put_percents); round++) {
    const int order = below(m, 3);
    for (int step = 0; step < 2 * KEYS; step++) {
      const int numbers[] = {below(m, KEYS), step % KEYS, KEYS - 1 - step % KEYS};
      try_change(m, numbers[order], below(m, 100) < put_percents[round] ? step + 1 : 0);
      if (below(m, 20) == 0)
        btree_sweep(&m->pool, (size_t)below(m, 2000));
      if (below(m, 1000) == 0 && !take_copy(m))
        fail_msg("seed %" PRIu64 ": the tree differs in round %zu, step %d", seed, round, step);
    }
  }
  assert_true(is_as_modelled(&m->now, 0) && m->failures > 0);
  btree_clear(&m->pool, &m->now.tree);
  for (int i = 0; i < COPIES; i++)
    btree_clear(&m->pool, &m->copies[i].tree);
  btree_sweep(&m->pool, SIZE_MAX);
  assert_int_equal(m->pool.bytes, 0);
  free(m);
}

TEST(a_tree_and_its_copies_behave_like_arrays_also_while_allocations_fail)
{
  unit_need_wrapped_calls();
  for (uint64_t seed = 1; seed <= 6; seed++)
    run_model(seed);
}

TEST(keys_are_in_the_order_of_their_bytes)
{
  const struct slice keys[] = {SLICE(""),          SLICE("10"),       SLICE("9"),
                               SLICE("a"),         SLICE("a\0"),      SLICE("abcdefgh"),
                               SLICE("abcdefghi"), SLICE("abcdefgi"), SLICE("\xc3\xa9")};
  struct btree_pool pool = {};
  struct btree t = {};
  struct btree_cursor cursor;
  for (size_t i = 0; i < COUNT_OF(keys); i++) {
    struct btree_item *item = btree_item_new(&pool, keys[i * 4 % COUNT_OF(keys)], SLICE("1"));
    assert_int_equal(btree_put(&pool, &t, item), 0);
    btree_item_release(&pool, item);
  }
  btree_seek(&cursor, &t, SLICE(""));
  for (size_t i = 0; i < COUNT_OF(keys); i++)
    assert_true(slice_equal(btree_key(btree_next(&cursor)), keys[i]));
  assert_null(btree_next(&cursor));
  assert_null(btree_next(&cursor));
  btree_clear(&pool, &t);
  btree_sweep(&pool, SIZE_MAX);
}

TEST(a_cleared_tree_is_freed_in_steps)
{
  struct btree_pool pool = {};
  struct btree t = {};
  for (int number = 0; number < 50000; number++)
    assert_int_equal(change(&pool, &t, number, 1), 0);
  const size_t full_bytes = pool.bytes;
  assert_true(full_bytes < 50000 * (size_t)60); /* rising keys fill the nodes */
  btree_clear(&pool, &t);
  assert_int_equal(pool.bytes, full_bytes);
  btree_sweep(&pool, 10000);
  assert_true(full_bytes - pool.bytes >= 10000 && full_bytes - pool.bytes < 12000);
  btree_sweep(&pool, SIZE_MAX);
  assert_int_equal(pool.bytes, 0);
}

TEST(removals_free_the_nodes)
{
  struct btree_pool pool = {};
  struct btree t = {};
  for (int number = 0; number < 32000; number++)
    assert_int_equal(change(&pool, &t, number, 1), 0);
  for (int number = 0; number < 32000; number++)
    if (number % 32 != 0)
      assert_int_equal(change(&pool, &t, number, 0), 0);
  btree_sweep(&pool, SIZE_MAX);
  assert_true(pool.bytes < 1000 * (size_t)80);
  btree_clear(&pool, &t);
  btree_sweep(&pool, SIZE_MAX);
}

#include "unit.h"

#include "base/arena.h"
#include "base/rng.h"

#include <string.h>
#include <sys/resource.h>

enum { LIMIT = 1 << 20 };

struct block {
  unsigned char *data;
  size_t bytes;
  unsigned char mark;
};

static void check(const struct block *b, size_t bytes)
{
  assert_int_equal((uintptr_t)b->data % ARENA_STEP_BYTES, 0);
  for (size_t i = 0; i < bytes; i++)
    assert_int_equal(b->data[i], b->mark); // NOLINT: there are data when there are bytes
}

/* Resizes a block, also to 0 bytes. Returns whether there was memory. */
static int resize(struct arena *a, struct block *b, size_t bytes, unsigned char mark)
{
  size_t kept = b->bytes < bytes ? b->bytes : bytes;
  unsigned char *data = arena_allocate(a, b->data, b->bytes, bytes);
  if (data == NULL && bytes > 0) {
    check(b, b->bytes);
    return 0;
  }
  b->data = data;
  check(b, kept);
  b->bytes = bytes;
  b->mark = mark;
  if (bytes > 0)
    memset(data, mark, bytes);
  return 1;
}

/* Changes blocks at random. Returns a sum over all their addresses. */
static uint64_t live(struct arena *a, uint64_t seed)
{
  enum { BLOCKS = 300, STEPS = 40000 };
  static const size_t most[] = {64, 2 * ARENA_SMALL_BYTES, 30000};
  struct block blocks[BLOCKS] = {{0}};
  size_t used_bytes = 0, refused = 0;
  uint64_t sum = 0;
  struct rng r;
  rng_init(&r, seed, "arena");
  for (int step = 0; step < STEPS; step++) {
    struct block *b = &blocks[rng_below(&r, BLOCKS)];
    size_t old_bytes = b->bytes;
    size_t bytes = rng_below(&r, 3) == 0 ? 0 : (size_t)rng_below(&r, most[rng_below(&r, 3)]);
    if (resize(a, b, bytes, (unsigned char)step)) {
      used_bytes += bytes - old_bytes;
    } else {
      assert_true(used_bytes - old_bytes + bytes > LIMIT);
      assert_true(a->was_refused);
      refused++;
    }
    assert_int_equal(a->used_bytes, used_bytes);
    sum = sum * 31 + (uint32_t)(uintptr_t)b->data;
  }
  assert_true(refused > 0);
  for (size_t i = 0; i < BLOCKS; i++)
    assert_true(resize(a, &blocks[i], 0, 0));
  assert_int_equal(a->used_bytes, 0);
  return sum;
}

TEST(blocks_keep_their_content_and_the_limit_holds)
{
  struct arena a;
  arena_init(&a, LIMIT, NULL);
  (void)live(&a, 1);
  arena_free(&a);
}

/* Skips the test where no address space can be reserved, as with some sanitizers. */
static void open_with_space(struct arena *a, size_t most_bytes)
{
  arena_init(a, most_bytes, NULL);
  if (a->space->base == NULL)
    unit_skip("cannot reserve address space");
}

TEST(addresses_repeat)
{
  uint64_t sums[3];
  for (size_t i = 0; i < 3; i++) {
    struct arena a;
    open_with_space(&a, LIMIT);
    sums[i] = live(&a, i == 2 ? 2 : 1);
    arena_free(&a);
  }
  assert_true(sums[0] == sums[1]);
  assert_true(sums[0] != sums[2]);
}

TEST(large_blocks_may_come_from_malloc_while_small_ones_stay_in_the_space)
{
  struct arena a;
  struct block b = {0};
  open_with_space(&a, LIMIT);
  arena_malloc_large(&a);
  (void)live(&a, 1);
  assert_true(resize(&a, &b, ARENA_POOLED_BYTES, 1));
  assert_true(arena_offset(&a, b.data) > 0);
  assert_true(resize(&a, &b, ARENA_POOLED_BYTES + 1, 2));
  assert_int_equal(arena_offset(&a, b.data), 0);
  assert_true(resize(&a, &b, 1, 3));
  assert_true(arena_offset(&a, b.data) > 0);
  assert_true(resize(&a, &b, 0, 0));
  arena_free(&a);
}

TEST(pooled_arenas_share_blocks_and_keep_their_own_limits)
{
  struct arena_space space;
  struct arena a, b;
  arena_space_init(&space, LIMIT);
  if (space.base == NULL)
    unit_skip("cannot reserve address space");
  arena_init(&a, LIMIT, &space);
  arena_init(&b, LIMIT, &space);
  arena_pool(&a);
  arena_pool(&b);
  void *block = arena_allocate(&a, NULL, 0, ARENA_POOLED_BYTES);
  assert_null(arena_allocate(&a, block, ARENA_POOLED_BYTES, 0));
  assert_ptr_equal(arena_allocate(&b, NULL, 0, ARENA_POOLED_BYTES), block);
  assert_int_equal(b.used_bytes, ARENA_POOLED_BYTES);
  (void)live(&a, 1);
  assert_null(arena_allocate(&b, block, ARENA_POOLED_BYTES, 0));
  arena_free(&a);
  arena_free(&b);
  arena_space_free(&space);
}

TEST(a_free_block_is_used_again)
{
  struct arena a;
  open_with_space(&a, LIMIT);
  for (size_t i = 0; i < 100000; i++) /* 100 GB in total */
    assert_null(arena_allocate(&a, arena_allocate(&a, NULL, 0, LIMIT), LIMIT, 0));
  assert_int_equal(a.used_bytes, 0);
  arena_free(&a);
}

TEST(a_node_that_restarts_takes_no_more_space)
{
  struct arena a, stays;
  open_with_space(&stays, LIMIT);
  struct block b = {0};
  assert_true(resize(&stays, &b, 100, 1));
  size_t cuts[2];
  for (size_t i = 0; i < 2; i++) {
    arena_init(&a, LIMIT, stays.space);
    (void)live(&a, 1);
    arena_free(&a);
    cuts[i] = stays.space->cut;
  }
  assert_int_equal(cuts[0], cuts[1]);
  check(&b, b.bytes);
  arena_free(&stays);
}

TEST(an_offset_is_the_distance_from_the_base)
{
  struct arena a, other;
  open_with_space(&a, LIMIT);
  arena_init(&other, LIMIT, NULL);
  char *block = arena_allocate(&a, NULL, 0, 100);
  assert_int_equal(arena_offset(&a, block), block - a.space->base);
  assert_int_equal(arena_offset(&a, NULL), 0);
  assert_int_equal(arena_offset(&a, &state), 0);
  assert_int_equal(arena_offset(&a, arena_allocate(&other, NULL, 0, 100)), 0);
  arena_free(&a);
  arena_free(&other);
}

TEST(a_request_may_be_far_too_large)
{
  static const size_t sizes[] = {(size_t)1 << 40, SIZE_MAX / 4, SIZE_MAX / 2 - 2000};
  struct arena a;
  open_with_space(&a, SIZE_MAX / 2);
  struct block b = {0};
  assert_true(resize(&a, &b, 1000, 1));
  for (size_t i = 0; i < 3; i++) {
    assert_null(arena_allocate(&a, b.data, b.bytes, sizes[i]));
    assert_false(a.was_refused);
    check(&b, b.bytes);
  }
  arena_free(&a);
}

TEST(works_without_address_space)
{
  struct arena a;
#ifdef __APPLE__
  unit_skip("macOS refuses a limit on addresses below what a process has already mapped");
#endif
  open_with_space(&a, LIMIT);
  arena_free(&a);
  assert_false(arena_was_refused());
  struct rlimit limit = {(rlim_t)1 << 30, RLIM_INFINITY};
  assert_int_equal(setrlimit(RLIMIT_AS, &limit), 0);
  arena_init(&a, LIMIT, NULL);
  limit.rlim_cur = RLIM_INFINITY;
  assert_int_equal(setrlimit(RLIMIT_AS, &limit), 0);
  assert_null(a.space->base);
  assert_true(arena_was_refused());
  (void)live(&a, 1);
  arena_free(&a);
}

/* For a new object Lua passes its type as the old size. */
TEST(ignores_the_old_size_of_a_new_block)
{
  struct arena a;
  arena_init(&a, 1000, NULL);
  void *block = arena_allocate(&a, NULL, 5, 990);
  assert_non_null(block);
  assert_int_equal(a.used_bytes, 990);
  assert_null(arena_allocate(&a, NULL, 5, 11));
  assert_null(arena_allocate(&a, NULL, 5, 0));
  assert_null(arena_allocate(&a, block, 990, 0));
  assert_int_equal(a.used_bytes, 0);
  arena_free(&a);
}

TEST(a_request_whose_retry_succeeds_is_not_unmet)
{
  struct arena a;
  arena_init(&a, 1000, NULL);
  void *garbage = arena_allocate(&a, NULL, 0, 990);
  assert_null(arena_allocate(&a, NULL, 0, 32));
  assert_null(arena_allocate(&a, NULL, 0, 32));
  assert_int_equal(a.unmet, 1);
  assert_null(arena_allocate(&a, NULL, 0, 32));
  assert_null(arena_allocate(&a, garbage, 990, 0));
  void *block = arena_allocate(&a, NULL, 0, 32);
  assert_non_null(block);
  assert_int_equal(a.unmet, 1);
  assert_null(arena_allocate(&a, block, 32, 0));
  arena_free(&a);
}

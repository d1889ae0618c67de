/* Layouts of ids, clocks that stand, step back or show impossible dates, and threads. */
#include "unit.h"

#include "base/rng.h"
#include "failing_alloc.h"
#include "node/node_data.h"
#include "node_fixture.h"
#include "script_helpers.h"
#include "store/ids.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EPOCH_2024_US INT64_C(1704067200000000)
#define MILLISECOND ((int64_t)1000)

/* A node that has this place in its cluster. */
static void begin(struct node_fixture *f, size_t index, size_t count, uint64_t random)
{
  fixture_open(f);
  assert_int_equal(bytes_append_slice(&f->node->id, SLICE("n1")), 0);
  f->node->index = index;
  f->node->count = count;
  f->world.random = random;
  f->world.random_step = 0;
  lua_sethook(f->node->L, NULL, 0, 0); /* the watchdog expects handlers */
  assert_run(f->node->L, "ids = require 'hearsay.ids'", "nil");
}

static void end(struct node_fixture *f)
{
  lua_settop(f->node->L, 0);
  fixture_stop(f);
}

static void set_date(struct node_fixture *f, int64_t wall_us)
{
  f->world.now_us = wall_us < 0 ? INT64_MIN : wall_us - FAKE_WALL_US;
}

/* Returns 0 when the clock shows an impossible date. */
static int64_t flake(struct node_fixture *f)
{
  const char *id = run(f->node->L, "return ids.flake()");
  if (strstr(id, "the clock shows a date that does not fit an id") != NULL)
    return 0;
  return strtoll(id, NULL, 10);
}

static const char *uuid7(struct node_fixture *f)
{
  return run(f->node->L, "return ids.uuid7()");
}

TEST(counters_of_restarted_nodes_differ)
{
  enum { RESTARTS = 200 };
  struct node_fixture f;
  struct rng r;
  char first[RESTARTS][40];
  rng_init(&r, 1, "restarts");
  for (size_t i = 0; i < RESTARTS; i++) {
    begin(&f, 0, 1, rng_next(&r));
    (void)snprintf(first[i], sizeof first[i], "%s", run(f.node->L, "return ids.counter()"));
    end(&f);
    for (size_t k = 0; k < i; k++)
      assert_string_not_equal(first[i], first[k]);
  }
  begin(&f, 0, 1, (uint64_t)1 << 18);
  assert_run(f.node->L, "return ids.counter() .. ids.counter()", "n1-1-1n1-1-2");
  end(&f);
}

TEST(out_of_memory)
{
  struct node_fixture f;
  char name[60]; /* so that the buffer grows */
  long n = 0;
  memset(name, 'n', sizeof name);
  begin(&f, 0, 1, (uint64_t)1 << 18);
  assert_int_equal(bytes_append(&f.node->id, name, sizeof name), 0);
  for (const char *id = "memory"; strstr(id, "memory") != NULL; n++) {
    failing_alloc_after(n);
    id = run(f.node->L, "return ids.counter():sub(-6, -2)"); /* the last digit may be higher */
    failing_alloc_off();
    assert_true(strstr(id, "memory") != NULL || strcmp(id, "nn-1-") == 0);
  }
  assert_true(n > 2);
  end(&f);
}

TEST(flake_layout)
{
  static const struct {
    size_t index, count;
    uint64_t random, origin;
  } cases[] = {
    {0, 1, UINT64_MAX, 0x7ff}, /* 1 bit of node, 11 of incarnation */
    {0, 2, UINT64_MAX, 0x7ff},
    {1, 2, 5, 0x805},
    {2, 3, 5, 0x805},
    {3, 4, 5, 0xc05},
    {4, 5, 5, 0x805},
    {24, 25, 0x55, 24 << 7 | 0x55},
    {24, 25, UINT64_MAX, 24 << 7 | 0x7f},
    {31, 32, 5, 0xf85},
    {32, 33, 5, 0x805},
    {2047, 2048, UINT64_MAX, 0xfff},
    {2047, 2048, 2, 0xffe},
    {2048, 2049, UINT64_MAX, 0x800},
    {4095, 4096, UINT64_MAX, 0xfff},
    {0, 4096, UINT64_MAX, 0},
  };
  struct node_fixture f;
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    begin(&f, cases[i].index, cases[i].count, cases[i].random);
    set_date(&f, EPOCH_2024_US + 123456789 * MILLISECOND + 999);
    for (uint64_t sequence = 0; sequence < 3; sequence++)
      assert_true(flake(&f) ==
                  (int64_t)((uint64_t)123456789 << 22 | cases[i].origin << 10 | sequence));
    end(&f);
  }
  begin(&f, 0, 4097, 1);
  assert_run_has(f.node->L, "return ids.flake()", "ids are for 4096 nodes at most, not 4097");
  end(&f);
}

TEST(flake_is_positive_from_2024_to_2093)
{
  const int64_t last_ms = ((int64_t)1 << 41) - 1;
  struct node_fixture f;
  begin(&f, 0, 1, 1);
  set_date(&f, -1);
  int64_t first = flake(&f);
  assert_true(first > 0);
  set_date(&f, 0);
  assert_true(flake(&f) == first + 1);
  set_date(&f, EPOCH_2024_US);
  assert_true(flake(&f) == first + 2);
  /* There are no ids beyond the last time, and the node survives it. */
  set_date(&f, EPOCH_2024_US + (last_ms + 1) * MILLISECOND);
  assert_true(flake(&f) == 0);
  set_date(&f, INT64_MAX);
  assert_true(flake(&f) == 0);
  set_date(&f, EPOCH_2024_US);
  assert_true(flake(&f) == first + 3);
  /* The last millisecond has 1024 ids. */
  set_date(&f, EPOCH_2024_US + last_ms * MILLISECOND + 999);
  int64_t last = 0;
  for (int i = 0; i < 1024; i++) {
    int64_t id = flake(&f);
    assert_true(id > last);
    last = id;
  }
  assert_true(last >> 22 == last_ms);
  assert_true(flake(&f) == 0);
  end(&f);
}

TEST(flake_goes_on_when_the_clock_stands_or_steps_back)
{
  struct node_fixture f;
  struct rng r;
  begin(&f, 7, 25, 1);
  int64_t first = flake(&f), last = first;
  for (int i = 1; i < 5000; i++) {
    int64_t id = flake(&f);
    assert_true(id > last);
    assert_true((id >> 22) - (first >> 22) == i / 1024); /* borrowed milliseconds */
    assert_true((id & 1023) == i % 1024);
    last = id;
  }
  /* Ids continue until the clock has caught up, and then follow it. */
  f.world.now_us += 3 * MILLISECOND;
  assert_true(flake(&f) == last + 1);
  f.world.now_us += 3 * MILLISECOND;
  last = flake(&f);
  assert_true((last >> 22) - (first >> 22) == 6);
  rng_init(&r, 1, "steps");
  for (int i = 0; i < 10000; i++) {
    f.world.now_us += (int64_t)rng_below(&r, 21 * SECOND) - 10 * SECOND;
    int64_t id = flake(&f);
    assert_true(id > last);
    last = id;
  }
  f.world.now_us -= 3600 * SECOND;
  assert_true(flake(&f) == last + 1);
  end(&f);
}

/* The time is that of the example in RFC 9562, appendix A.6. */
TEST(uuid7_layout)
{
  struct node_fixture f;
  begin(&f, 0, 1, 1);
  set_date(&f, 0x017f22e279b0 * MILLISECOND + 999);
  assert_memory_equal(uuid7(&f), "017f22e2-79b0-7000-", 19);
  assert_memory_equal(uuid7(&f), "017f22e2-79b0-7001-", 19);
  for (int i = 2; i < 4096; i++) {
    const char *id = uuid7(&f);
    assert_int_equal(strlen(id), 36);
    assert_int_equal(strspn(id, "0123456789abcdef-"), 36);
    assert_int_equal(id[14], '7');
    assert_true(strchr("89ab", id[19]) != NULL);
    for (int k = 0; k < 36; k++)
      assert_int_equal(id[k] == '-', k == 8 || k == 13 || k == 18 || k == 23);
  }
  assert_memory_equal(uuid7(&f), "017f22e2-79b1-7000-", 19); /* a borrowed millisecond */
  end(&f);
}

TEST(uuid7_at_the_ends_of_time)
{
  struct node_fixture f;
  begin(&f, 0, 1, 1);
  set_date(&f, -1);
  assert_memory_equal(uuid7(&f), "00000000-0000-7001-", 19);
  set_date(&f, INT64_MAX);
  assert_non_null(strstr(uuid7(&f), "does not fit"));
  set_date(&f, ((int64_t)1 << 48) * MILLISECOND);
  assert_non_null(strstr(uuid7(&f), "does not fit"));
  set_date(&f, ((int64_t)1 << 48) * MILLISECOND - 1);
  assert_memory_equal(uuid7(&f), "ffffffff-ffff-7000-", 19);
  for (int i = 1; i < 4096; i++) /* the last millisecond has 4096 ids, and none to borrow */
    assert_memory_equal(uuid7(&f), "ffffffff-ffff-7", 15);
  assert_non_null(strstr(uuid7(&f), "does not fit"));
  end(&f);
}

/* Each of the two secret words alone makes the ids differ. The node draws them second and third. */
TEST(uuid7s_of_two_nodes_differ)
{
  static const struct {
    int64_t random, step;
  } worlds[] = {{0, 1}, {-2, 2}, {-1, 2}}; /* the words 1 and 2, 0 and 2, 1 and 3 */
  char ids[COUNT_OF(worlds)][40];
  for (size_t i = 0; i < COUNT_OF(worlds); i++) {
    struct node_fixture f;
    begin(&f, 0, 1, (uint64_t)worlds[i].random);
    f.world.random_step = (uint64_t)worlds[i].step;
    (void)snprintf(ids[i], sizeof ids[i], "%s", uuid7(&f));
    end(&f);
    assert_memory_equal(ids[i], ids[0], 19);
    assert_int_equal(strcmp(ids[i], ids[0]) == 0, i == 0);
  }
}

enum { THREADS = 8, PER_THREAD = 20000 };

struct job {
  struct ids *ids;
  int64_t flakes[PER_THREAD], numbers[PER_THREAD];
  pthread_t thread;
};

/* Takes ids while the clock jumps. */
static void *take(void *argument)
{
  struct job *job = argument;
  struct bytes text = {0};
  for (int64_t i = 0; i < PER_THREAD; i++) {
    text.length = 0;
    if (ids_counter(job->ids, SLICE("n1"), &text) == 0 && bytes_append_byte(&text, '\0') == 0)
      job->numbers[i] = strtoll(strrchr(text.data, '-') + 1, NULL, 10);
    job->flakes[i] = ids_flake(job->ids, EPOCH_2024_US + (i * 7 % 100 + 1) * MILLISECOND);
  }
  bytes_free(&text);
  return NULL;
}

static int compare(const void *a, const void *b)
{
  const int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
  return (x > y) - (x < y);
}

static uint64_t no_random(void *ctx)
{
  (void)ctx;
  return 0;
}

TEST(threads_get_different_ids)
{
  static struct job jobs[THREADS];
  static int64_t flakes[THREADS * PER_THREAD], numbers[THREADS * PER_THREAD];
  struct ids ids;
  ids_init(&ids, 0, 1, no_random, NULL);
  for (size_t i = 0; i < THREADS; i++) {
    jobs[i].ids = &ids;
    assert_int_equal(pthread_create(&jobs[i].thread, NULL, take, &jobs[i]), 0);
  }
  for (size_t i = 0; i < THREADS; i++) {
    assert_int_equal(pthread_join(jobs[i].thread, NULL), 0);
    memcpy(flakes + i * PER_THREAD, jobs[i].flakes, sizeof jobs[i].flakes);
    memcpy(numbers + i * PER_THREAD, jobs[i].numbers, sizeof jobs[i].numbers);
  }
  qsort(flakes, COUNT_OF(flakes), sizeof *flakes, compare);
  qsort(numbers, COUNT_OF(numbers), sizeof *numbers, compare);
  for (size_t i = 0; i < COUNT_OF(flakes); i++) {
    assert_true(numbers[i] == (int64_t)i + 1); /* none is skipped */
    assert_true(i == 0 || flakes[i] > flakes[i - 1]);
  }
}

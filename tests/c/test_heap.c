#include "unit.h"

#include "base/heap.h"
#include "base/rng.h"

struct timer {
  struct heap_item item;
  int64_t deadline_us;
  uint64_t inserted; /* at this step; 0: it is not in the heap */
};

/* Random insertions and removals, compared with a search through all timers. */
static void model(uint64_t seed)
{
  enum { COUNT = 200 };
  struct timer timers[COUNT] = {0};
  struct heap h = {0};
  struct rng r;
  rng_init(&r, seed, "heap");
  for (uint64_t step = 1; step <= 10000; step++) {
    struct timer *t = &timers[rng_below(&r, COUNT)];
    if (t->inserted == 0) {
      heap_remove(&h, &t->item); /* does nothing: the item is in no heap */
      t->deadline_us = (int64_t)rng_below(&r, 50) - 25;
      t->inserted = step;
      heap_insert(&h, &t->item, t->deadline_us);
    } else if (rng_below(&r, 100) < 70) {
      t->inserted = 0;
      heap_remove(&h, &t->item);
      assert_int_equal(t->item.sequence, 0);
    }
    struct timer *first = NULL;
    for (size_t i = 0; i < COUNT; i++)
      if (timers[i].inserted != 0 &&
          (first == NULL || timers[i].deadline_us < first->deadline_us ||
           (timers[i].deadline_us == first->deadline_us && timers[i].inserted < first->inserted)))
        first = &timers[i];
    assert_ptr_equal(h.first, first == NULL ? NULL : &first->item);
    if (first != NULL && rng_below(&r, 10) == 0) {
      assert_ptr_equal(heap_pop(&h), &first->item);
      first->inserted = 0;
    }
  }
}

TEST(behaves_like_a_search)
{
  for (uint64_t seed = 1; seed <= 10; seed++)
    model(seed);
}

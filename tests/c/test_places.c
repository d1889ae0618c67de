#include "unit.h"

#include "base/rng.h"
#include "failing_alloc.h"
#include "store/places.h"

enum { OFFSETS = 6000 };

static uint64_t position_for(int64_t offset)
{
  return (uint64_t)offset * UINT64_C(0x712345679); /* beyond 32 bits */
}

static void add(struct places *p, int64_t offset)
{
  struct place *place = NULL;
  for (long n = 0; place == NULL; n++) {
    failing_alloc_after(n);
    place = places_add(p, offset);
    failing_alloc_off();
  }
  place_set_position(place, 1, position_for(offset));
}

TEST(behaves_like_an_array)
{
  for (uint64_t seed = 1; seed <= 6; seed++) {
    char has[OFFSETS] = {0};
    struct places p = {0};
    struct rng r;
    rng_init(&r, seed, "places");
    for (int64_t step = 0; step < OFFSETS; step++) {
      const int64_t offset = seed % 3 == 0 ? step : (int64_t)rng_below(&r, OFFSETS);
      if (!has[offset])
        add(&p, offset);
      has[offset] = 1;
      if (step % 2500 == 2499) {
        places_trim(&p, offset);
        memset(has, 0, (size_t)offset);
      }
    }
    size_t count = 0;
    for (int64_t offset = 0; offset < OFFSETS; offset++) {
      const struct place *place = places_get(&p, offset);
      assert_int_equal(place != NULL, has[offset]);
      assert_true(place == NULL || place_position(place, 1) == position_for(offset));
      count += place != NULL;
    }
    assert_int_equal(p.count, count);
    places_trim(&p, p.last);
    assert_in_range(p.size_bytes, 1, 1000);
    places_trim(&p, OFFSETS);
    assert_int_equal(p.count + p.size_bytes, 0);
  }
}

TEST(an_appended_entry_takes_24_bytes)
{
  struct places p = {0};
  for (int64_t offset = 0; offset < 100000; offset++)
    add(&p, offset);
  assert_int_equal(p.size_bytes / p.count, 24);
  places_free(&p);
}

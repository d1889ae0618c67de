#include "unit.h"

#include "base/bytes.h"
#include "base/rng.h"
#include "failing_alloc.h"

#include <string.h>

static void assert_content(const struct bytes *b, struct slice expected)
{
  assert_int_equal(b->length, expected.length);
  assert_true(b->capacity >= b->length);
  assert_true(slice_equal(bytes_slice(b), expected));
}

TEST(slices_compare_by_content)
{
  char copy[] = "hearsay";
  assert_true(slice_equal(SLICE("hearsay"), slice_of(copy)));
  assert_false(slice_equal(SLICE("hearsay"), SLICE("hearsat")));
  assert_false(slice_equal(SLICE("hearsay"), SLICE("hears")));
  assert_false(slice_equal(SLICE("hears"), SLICE("hearsay")));
  assert_false(slice_equal(SLICE("a\0b"), SLICE("a\0c")));
  assert_true(slice_equal(SLICE(""), (struct slice){NULL, 0}));
  assert_int_equal(slice_of("").length, 0);
}

TEST(reserve_refuses_impossible_sizes)
{
  struct bytes b = {0};
  assert_int_equal(bytes_reserve(&b, SIZE_MAX), -1);
  assert_int_equal(bytes_append_slice(&b, SLICE("abc")), 0);
  assert_int_equal(bytes_reserve(&b, SIZE_MAX), -1);
  assert_int_equal(bytes_reserve(&b, SIZE_MAX - 3), -1);
  assert_int_equal(bytes_reserve(&b, SIZE_MAX / 2), -1);
  assert_content(&b, SLICE("abc"));
  bytes_free(&b);
}

TEST(trim_frees_only_unused_memory)
{
  struct bytes b = {0};
  assert_int_equal(bytes_append_slice(&b, SLICE("0123456789")), 0);
  assert_int_equal(bytes_reserve(&b, 100000), 0);
  size_t capacity = b.capacity;
  bytes_trim(&b, capacity);
  assert_int_equal(b.capacity, capacity);
  bytes_trim(&b, 9); /* the content does not fit */
  assert_int_equal(b.capacity, capacity);
  bytes_trim(&b, 10);
  assert_int_equal(b.capacity, 10);
  assert_content(&b, SLICE("0123456789"));
  assert_int_equal(bytes_append_slice(&b, SLICE("ab")), 0);
  assert_content(&b, SLICE("0123456789ab"));
  bytes_free(&b);
}

TEST(out_of_memory_changes_nothing)
{
  struct bytes b = {0};
  failing_alloc_after(0);
  assert_int_equal(bytes_append_byte(&b, 'x'), -1);
  assert_int_equal(bytes_append_slice(&b, SLICE("x")), -1);
  assert_int_equal(bytes_reserve(&b, 1), -1);
  failing_alloc_off();
  assert_ptr_equal(b.data, NULL);
  while (b.length < 64)
    assert_int_equal(bytes_append_byte(&b, 'a'), 0);
  assert_int_equal(b.capacity, 64);
  struct bytes before = b;
  failing_alloc_after(0);
  assert_int_equal(bytes_append_byte(&b, 'x'), -1);
  assert_int_equal(bytes_append(&b, "xy", 2), -1);
  assert_int_equal(bytes_reserve(&b, 1), -1);
  failing_alloc_off();
  assert_memory_equal(&b, &before, sizeof b);
  for (size_t i = 0; i < 64; i++)
    assert_int_equal(b.data[i], 'a');
  /* Shrinking never fails. */
  bytes_consume(&b, 60);
  failing_alloc_after(0);
  bytes_trim(&b, 10);
  failing_alloc_off();
  assert_content(&b, SLICE("aaaa"));
  bytes_free(&b);
}

/* Random operations on a buffer and on a large array. */
static void model(uint64_t seed)
{
  static char array[100000];
  size_t length = 0;
  struct rng r;
  rng_init(&r, seed, "bytes");
  struct bytes b = {0};
  for (int step = 0; step < 1000; step++) {
    char piece[300];
    size_t size = (size_t)rng_below(&r, sizeof piece);
    for (size_t i = 0; i < sizeof piece; i++)
      piece[i] = (char)rng_next(&r);
    switch (rng_below(&r, 6)) {
    case 0:
    case 1:
      if (length + size > sizeof array)
        break;
      assert_int_equal(bytes_append(&b, piece, size), 0);
      memcpy(array + length, piece, size);
      length += size;
      break;
    case 2:
      if (length == sizeof array)
        break;
      assert_int_equal(bytes_append_byte(&b, piece[0]), 0);
      array[length++] = piece[0];
      break;
    case 3:
      bytes_consume(&b, size);
      size = size < length ? size : length;
      memmove(array, array + size, length - size);
      length -= size;
      break;
    case 4:
      assert_int_equal(bytes_reserve(&b, size), 0);
      assert_true(b.capacity - b.length >= size);
      break;
    default:
      bytes_trim(&b, size);
      break;
    }
    assert_content(&b, (struct slice){array, length});
  }
  bytes_free(&b);
}

TEST(behaves_like_an_array)
{
  for (uint64_t seed = 1; seed <= 10; seed++)
    model(seed);
}

TEST(formats_text_of_any_length)
{
  for (int width = 510; width <= 514; width++) {
    struct bytes b = {0};
    assert_int_equal(bytes_format(&b, "<"), 0);
    assert_int_equal(bytes_format(&b, "%*s", width, "end"), 0);
    assert_int_equal(b.length, 1 + width);
    assert_memory_equal(b.data, "< ", 2);
    assert_memory_equal(b.data + b.length - 3, "end", 3);
    bytes_free(&b);
  }
}

#include "unit.h"

#include "failing_alloc.h"
#include "store/dict.h"

struct fixture {
  struct btree_pool pool;
  struct dict dict;
  struct bytes out;
};

static void begin(struct fixture *f)
{
  *f = (struct fixture){.dict = {.pool = &f->pool, .notes_changes = true}};
}

static void end(struct fixture *f)
{
  bytes_free(&f->out);
  dict_clear(&f->dict);
  btree_sweep(&f->pool, SIZE_MAX);
  assert_int_equal(f->pool.bytes, 0);
}

/* Returns the first piece of a tree's keys. */
static struct slice piece_of(struct fixture *f, const struct btree *keys, size_t enough_bytes)
{
  struct btree_cursor cursor;
  btree_seek(&cursor, keys, SLICE(""));
  f->out.length = 0;
  assert_int_equal(dict_write_piece(&f->dict, &cursor, enough_bytes, &f->out), 0);
  return bytes_slice(&f->out);
}

TEST_WITH(a_piece_has_the_last_change_of_each_key, struct fixture *f)
{
  struct dict *d = &f->dict;
  assert_null(dict_load_piece(d, SLICE("[[\"old\",1],[\"tea\",2]]")));
  assert_slice(piece_of(f, &d->changed, SIZE_MAX), "[]");
  assert_int_equal(dict_set(d, SLICE("a\"b"), SLICE("1")), 0);
  assert_int_equal(dict_set(d, SLICE("a\"b"), SLICE("{\"n\":2}")), 0);
  assert_int_equal(dict_remove(d, SLICE("tea")), 0);
  assert_int_equal(dict_remove(d, SLICE("missing")), 0);
  assert_slice(piece_of(f, &d->changed, SIZE_MAX), "[[\"a\\\"b\",{\"n\":2}],[\"tea\"]]");
  assert_slice(piece_of(f, &d->items, SIZE_MAX), "[[\"a\\\"b\",{\"n\":2}],[\"old\",1]]");
  assert_slice(piece_of(f, &d->items, 0), "[[\"a\\\"b\",{\"n\":2}]]");
}

TEST_WITH(later_changes_win_in_a_load, struct fixture *f)
{
  struct dict *d = &f->dict;
  assert_null(dict_load_piece(d, SLICE("[[\"\",null],[\"\\u0061\",\"\\n\"],[\"b\",1],[\"c\"]]")));
  assert_null(dict_load_piece(d, SLICE("[[\"b\"],[\"c\",2.5],[\"c\",99999999999999999999]]")));
  assert_slice(piece_of(f, &d->items, SIZE_MAX),
               "[[\"\",null],[\"a\",\"\\n\"],[\"c\",99999999999999999999]]");
  assert_int_equal(dict_piece_bytes(d), f->out.length - 1);
}

TEST_WITH(a_load_refuses_any_other_text, struct fixture *f)
{
  static const char *const texts[] = {"",        "{}",          "[1]",           "[[]]",
                                      "[[1,2]]", "[[\"a\",]]",  "[[\"a\",1,2]]", "[[\"a\",1]",
                                      "[]x",     "[[\"a\" 1]]", "[[\"a\",1],]"};
  for (size_t i = 0; i < COUNT_OF(texts); i++)
    if (dict_load_piece(&f->dict, slice_of(texts[i])) == nullptr)
      fail_msg("it has taken %s", texts[i]);
}

TEST_WITH(a_change_that_lacks_memory_leaves_the_items_alone, struct fixture *f)
{
  struct dict *d = &f->dict;
  assert_null(dict_load_piece(d, SLICE("[[\"a\",1]]")));
  struct btree copy = btree_copy(&d->items);
  for (long n = 0;; n++) {
    failing_alloc_after(n);
    const int result = dict_set(d, SLICE("b"), SLICE("2"));
    failing_alloc_off();
    if (result == 0)
      break;
    assert_slice(piece_of(f, &d->items, SIZE_MAX), "[[\"a\",1]]");
  }
  assert_slice(piece_of(f, &d->changed, SIZE_MAX), "[[\"b\",2]]");
  failing_alloc_after(0);
  const char *why = dict_load_piece(d, SLICE("[[\"c\",3]]"));
  failing_alloc_off();
  assert_string_equal(why, "out of memory");
  btree_clear(&f->pool, &copy);
}

/* Makes some changes of which the first few are noted, while a copy of the trees covers the rest. */
static void change(struct dict *d, int count, bool clears)
{
  for (int i = 0; i < count; i++) {
    const struct slice key = {&"abcdefg"[i % 7], 1};
    assert_int_equal(i % 3 == 0 ? dict_remove(d, key) : dict_set(d, key, SLICE("9")), 0);
  }
  if (clears)
    dict_clear(d);
  assert_int_equal(dict_set(d, SLICE("z"), SLICE("9")), 0);
}

TEST_WITH(an_undo_restores_the_items_and_the_changes, struct fixture *f)
{
  struct dict *d = &f->dict;
  struct dict_history history;
  assert_null(dict_load_piece(d, SLICE("[[\"a\",1],[\"b\",2]]")));
  assert_int_equal(dict_set(d, SLICE("c"), SLICE("3")), 0);
  for (int round = 0; round < 6 * DICT_NOTES; round++) {
    dict_begin(d, &history);
    change(d, round / 2, round % 2);
    assert_int_equal(dict_end(d, true), 0);
    assert_slice(piece_of(f, &d->items, SIZE_MAX), "[[\"a\",1],[\"b\",2],[\"c\",3]]");
    assert_slice(piece_of(f, &d->changed, SIZE_MAX), "[[\"c\",3]]");
  }
  dict_begin(d, &history);
  change(d, 5, true);
  assert_int_equal(dict_end(d, false), 0);
  assert_slice(piece_of(f, &d->items, SIZE_MAX), "[[\"z\",9]]");
}

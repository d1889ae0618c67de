/* Workers of an engine. A shell script stands in for the engine: each of its workers sends one byte
 * when it is ready, and then echoes its input. */
#include "unit.h"

#include "sim/members/engine.h"

static char echoing[] = "while read to from rest; do (printf r; exec cat) <$to >$from & done";

static struct worker *take_worker(char *script, struct error *e)
{
  char *words[] = {(char[]){"sh"}, (char[]){"-c"}, script, NULL};
  const struct member m = {.words = words};
  return engine_take_worker(&m, e);
}

TEST(exchanges_bytes_with_a_worker)
{
  struct error e = {""};
  struct slice answer;
  struct worker *w = take_worker(echoing, &e);
  assert_non_null(w);
  assert_int_equal(engine_send(w, SLICE("turn")), 0);
  assert_int_equal(engine_read(w, 5, &answer, &e), 0);
  assert_true(slice_equal(answer, SLICE("turn\n")));
  engine_release_worker(w);
  engine_stop_all();
}

TEST(reuses_only_a_released_worker)
{
  struct error e = {""};
  struct worker *first = take_worker(echoing, &e), *second = take_worker(echoing, &e);
  assert_non_null(first);
  assert_non_null(second);
  assert_ptr_not_equal(first, second);
  engine_release_worker(first);
  assert_ptr_equal(take_worker(echoing, &e), first);
  engine_release_worker(first);
  engine_release_worker(second);
  engine_stop_all();
}

TEST(fails_to_read_after_the_engine_has_stopped)
{
  struct error e = {""};
  struct slice answer;
  struct worker *w = take_worker(echoing, &e);
  assert_non_null(w);
  engine_stop_all();
  assert_int_equal(engine_read(w, 1, &answer, &e), -1);
  engine_release_worker(w);
}

TEST(reports_the_error_of_an_engine_that_ends)
{
  struct error e = {""};
  assert_null(take_worker((char[]){"read line; echo cannot start >&2"}, &e));
  assert_string_equal(e.text, "cannot start");
  assert_int_equal(engine_ending(0), ENDING_ENGINE);
}

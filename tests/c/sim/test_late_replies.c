#include "unit.h"

#include "sim/observers/late_replies.h"

static void time_out(struct late_replies *l, int64_t msg_id, int line, int64_t timeout_us)
{
  const struct timed_out_call call = {.node = SLICE("n1"),
                                      .msg_id = msg_id,
                                      .file = "a.lua",
                                      .line = line,
                                      .timeout_us = timeout_us,
                                      .sent_us = 10};
  late_replies_note_time_out(l, &call);
}

TEST(only_the_first_reply_to_a_call_that_has_timed_out_counts)
{
  struct late_replies l = {0};
  late_replies_note_stray(&l, SLICE("n1"), 1, SLICE("{}"), 210);
  time_out(&l, 1, 1, 100);
  late_replies_note_stray(&l, SLICE("n2"), 1, SLICE("{}"), 210);
  late_replies_note_stray(&l, SLICE("n1"), 2, SLICE("{}"), 210);
  assert_int_equal(l.lines[0].count, 0);
  late_replies_note_stray(&l, SLICE("n1"), 1, SLICE("{}"), 210);
  late_replies_note_stray(&l, SLICE("n1"), 1, SLICE("{}"), 900);
  assert_int_equal(l.lines[0].count, 1);
  late_replies_free(&l);
}

TEST(a_line_keeps_the_range_of_its_times)
{
  struct late_replies l = {0};
  time_out(&l, 1, 1, 100);
  time_out(&l, 2, 1, 50);
  late_replies_note_stray(&l, SLICE("n1"), 1, SLICE("{}"), 210);
  late_replies_note_stray(&l, SLICE("n1"), 2, SLICE("{}"), 410);
  late_replies_note_in_time(&l, 300);
  late_replies_note_in_time(&l, 500);
  assert_int_equal(l.count, 1);
  assert_int_equal(l.lines[0].min_timeout_us, 50);
  assert_int_equal(l.lines[0].max_timeout_us, 100);
  assert_int_equal(l.lines[0].min_reply_us, 200);
  assert_int_equal(l.lines[0].max_reply_us, 400);
  assert_int_equal(l.min_met_us, 300);
  late_replies_free(&l);
}

TEST(a_time_out_error_is_no_late_reply)
{
  struct late_replies l = {0};
  time_out(&l, 1, 1, 100);
  time_out(&l, 2, 1, 100);
  late_replies_note_stray(&l, SLICE("n1"), 1, SLICE("{\"type\":\"error\",\"code\":0}"), 210);
  assert_int_equal(l.lines[0].count, 0);
  late_replies_note_stray(&l, SLICE("n1"), 2, SLICE("{\"type\":\"error\",\"code\":20}"), 210);
  assert_int_equal(l.lines[0].count, 1);
  late_replies_free(&l);
}

TEST(further_lines_are_ignored)
{
  struct late_replies l = {0};
  for (int i = 0; i <= LATE_REPLIES_LINES; i++) {
    time_out(&l, i, i, 100);
    late_replies_note_stray(&l, SLICE("n1"), i, SLICE("{}"), 210);
  }
  assert_int_equal(l.count, LATE_REPLIES_LINES);
  assert_int_equal(l.lines[LATE_REPLIES_LINES - 1].count, 1);
  late_replies_free(&l);
}

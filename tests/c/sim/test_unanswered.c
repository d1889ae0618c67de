#include "unit.h"

#include "sim/observers/unanswered.h"

static struct request_type *take(struct unanswered *u, const char *name, int64_t msg_id)
{
  struct request_type *type = unanswered_type(u, slice_of(name));
  assert_non_null(type);
  unanswered_take(u, type, SLICE("n1"), msg_id);
  return type;
}

TEST(a_reply_settles_only_the_type_of_its_request)
{
  struct unanswered u = {0};
  const struct request_type *push = take(&u, "push", 1), *pull = take(&u, "pull", 2);
  unanswered_note_sent(
    &u, SLICE("{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"type\":\"ok\",\"in_reply_to\":2}}"));
  assert_false(push->is_settled);
  assert_true(pull->is_settled);
  assert_null(unanswered_type(&u, SLICE("pull")));
  unanswered_free(&u);
}

TEST(a_reply_to_another_node_settles_nothing)
{
  struct unanswered u = {0};
  const struct request_type *push = take(&u, "push", 1);
  unanswered_note_sent(
    &u, SLICE("{\"src\":\"n0\",\"dest\":\"n2\",\"body\":{\"type\":\"ok\",\"in_reply_to\":1}}"));
  assert_false(push->is_settled);
  assert_int_equal(push->requests, 1);
  unanswered_free(&u);
}

TEST(a_time_out_counts_only_if_its_request_has_arrived)
{
  struct unanswered u = {0};
  const struct request_type *push = take(&u, "push", 1);
  unanswered_note_time_out(&u, SLICE("n1"), 1);
  unanswered_note_time_out(&u, SLICE("n1"), 7);
  assert_int_equal(push->timed_out, 1);
  unanswered_free(&u);
}

#include "unit.h"

#include "failing_alloc.h"
#include "sim/observers/traffic.h"

#include <stdio.h>

#define LINE(body) SLICE("{\"src\":\"a\",\"dest\":\"b\",\"body\":{" body "}}")
#define NEWS(values) LINE("\"values\":[" values "],\"type\":\"news\"")

static uint64_t next_id;
static int64_t now_us;

/* Four nodes, of which node 1 has got the values 7 and 8 from clients. */
static struct traffic *cluster(void)
{
  struct traffic *t = traffic_new(4, SLICE("add"), 0);
  if (t != NULL) {
    carriers_give(&t->carriers, LINE("\"type\":\"add\",\"element\":7"), 0, ++now_us);
    carriers_give(&t->carriers, LINE("\"type\":\"add\",\"element\":8"), 0, ++now_us);
  }
  return t;
}

static struct transit send_line(struct traffic *t, size_t from, size_t to, struct slice line)
{
  return (struct transit){next_id++, from, to, traffic_send(t, from, to, line), ++now_us};
}

static void pass(struct traffic *t, size_t from, size_t to, struct slice line)
{
  const struct transit m = send_line(t, from, to, line);
  traffic_receive(t, &m, line, 0, ++now_us);
}

static const struct message_type *type_named(const struct traffic *t, const char *name)
{
  const struct message_type *type = t->types.first;
  while (type != NULL &&
         !slice_equal((struct slice){type->name, type->name_length}, slice_of(name)))
    type = type->next;
  assert_non_null(type);
  return type;
}

static uint64_t count(const struct traffic *t, const char *name, uint32_t mask,
                      enum message_class class)
{
  return message_types_classify(type_named(t, name), &t->carriers, mask).counts[class];
}

static void pass_one_of_each_class(struct traffic *t)
{
  pass(t, 1, 2, NEWS("7"));   /* new */
  pass(t, 1, 2, NEWS("7,8")); /* new, for one of its values */
  pass(t, 1, 3, NEWS("7"));   /* new */
  pass(t, 2, 1, NEWS("7"));   /* sent back */
  pass(t, 2, 3, NEWS("7"));   /* duplicate */
  pass(t, 2, 3, NEWS("7"));   /* resent, although it was never the first copy */
  pass(t, 1, 2, NEWS("8,7")); /* resent */
  pass(t, 1, 2, NEWS(""));
}

TEST(each_message_has_one_class)
{
  struct traffic *t = cluster();
  pass_one_of_each_class(t);
  assert_int_equal(count(t, "news", 1, MESSAGE_NEW), 3);
  assert_int_equal(count(t, "news", 1, MESSAGE_SENT_BACK), 1);
  assert_int_equal(count(t, "news", 1, MESSAGE_DUPLICATE), 1);
  assert_int_equal(count(t, "news", 1, MESSAGE_RESENT), 2);
  assert_int_equal(count(t, "news", 1, MESSAGE_WITHOUT_VALUES), 1);
  traffic_free(t);
}

TEST(the_class_depends_on_the_fields_that_turn_out_to_hold_values)
{
  struct traffic *t = cluster();
  pass(t, 1, 2, LINE("\"type\":\"have\",\"ids\":[7]"));
  pass(t, 1, 2, NEWS("7"));
  assert_int_equal(count(t, "news", 3, MESSAGE_RESENT), 1);
  assert_int_equal(count(t, "news", 2, MESSAGE_NEW), 1);
  assert_int_equal(count(t, "have", 2, MESSAGE_WITHOUT_VALUES), 1);
  traffic_free(t);
}

TEST(a_field_does_not_inherit_the_counts_of_one_that_was_ruled_out)
{
  struct traffic *t = cluster();
  pass(t, 1, 2, LINE("\"type\":\"tick\",\"round\":7"));
  pass(t, 1, 2, LINE("\"type\":\"tick\",\"round\":9"));
  pass(t, 1, 2, NEWS("7"));
  assert_int_equal(count(t, "tick", 1, MESSAGE_WITHOUT_VALUES), 2);
  assert_int_equal(count(t, "news", 1, MESSAGE_NEW), 1);
  traffic_free(t);
}

TEST(a_message_that_arrives_twice_counts_once)
{
  struct traffic *t = cluster();
  const struct transit m = send_line(t, 1, 2, NEWS("7"));
  traffic_receive(t, &m, NEWS("7"), 0, ++now_us);
  traffic_receive(t, &m, NEWS("7"), 0, ++now_us);
  assert_int_equal(type_named(t, "news")->delivered, 1);
  assert_int_equal(count(t, "news", 1, MESSAGE_RESENT), 0);
  traffic_free(t);
}

TEST(types_beyond_the_limit_share_a_row)
{
  struct traffic *t = cluster();
  for (int i = 0; i < MESSAGE_TYPES_NAMED + 5; i++) {
    char line[80];
    (void)snprintf(line, sizeof line, "{\"body\":{\"type\":\"t%d\"}}", i);
    pass(t, 1, 2, slice_of(line));
  }
  assert_true(t->types.first->is_rest);
  assert_int_equal(t->types.first->sent, 5);
  assert_int_equal(t->types.first->delivered, 5);
  traffic_free(t);
}

TEST(counts_are_right_or_withheld_when_memory_is_out)
{
  int is_complete = 0;
  for (long n = 0; !is_complete && n < 200; n++) {
    failing_alloc_after(n);
    struct traffic *t = cluster();
    if (t != NULL)
      pass_one_of_each_class(t);
    failing_alloc_off();
    is_complete = t != NULL && !t->types.is_broken && t->carriers.problem == CARRIERS_OK;
    if (is_complete)
      assert_int_equal(count(t, "news", 1, MESSAGE_RESENT), 2);
    traffic_free(t);
  }
  assert_true(is_complete);
}

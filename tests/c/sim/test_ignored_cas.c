#include "unit.h"

#include "sim/observers/ignored_cas.h"

#define FAILED "{\"type\":\"error\",\"code\":22}"
#define SUCCEEDED "{\"type\":\"cas_ok\"}"

static char task, other_task; /* only their addresses matter */

static void blind_cas(struct ignored_cas *c, const char *reply)
{
  ignored_cas_note_sent(c, &task, SLICE("lin-kv"), SLICE("{\"type\":\"cas\",\"msg_id\":1}"));
  if (ignored_cas_has_failed(c, &task, slice_of(reply)))
    ignored_cas_note_failure(c, &task, SLICE("add"), "a.lua:1");
}

static void cas(struct ignored_cas *c, const char *reply)
{
  ignored_cas_note_sent(c, &task, SLICE("lin-kv"), SLICE("{\"type\":\"read\",\"msg_id\":1}"));
  blind_cas(c, reply);
}

static void acknowledge(struct ignored_cas *c, const void *sender)
{
  ignored_cas_note_sent(c, sender, SLICE("c1"), SLICE("{\"type\":\"add_ok\"}"));
}

TEST(only_the_handler_whose_cas_has_failed_counts)
{
  struct ignored_cas c = {0};
  cas(&c, FAILED);
  acknowledge(&c, &other_task);
  assert_int_equal(c.lines[0].acknowledged, 0);
  acknowledge(&c, &task);
  assert_int_equal(c.lines[0].acknowledged, 1);
  ignored_cas_free(&c);
}

TEST(a_retry_or_a_new_request_clears_a_failure)
{
  struct ignored_cas c = {0};
  cas(&c, FAILED);
  cas(&c, SUCCEEDED);
  acknowledge(&c, &task);
  cas(&c, FAILED);
  ignored_cas_forget(&c, &task);
  acknowledge(&c, &task);
  assert_int_equal(c.lines[0].acknowledged, 0);
  ignored_cas_free(&c);
}

TEST(a_cas_without_a_read_does_not_count)
{
  struct ignored_cas c = {0};
  blind_cas(&c, FAILED);
  acknowledge(&c, &task);
  assert_int_equal(c.count, 0);
  ignored_cas_free(&c);
}

TEST(a_failed_read_is_no_failed_cas)
{
  struct ignored_cas c = {0};
  ignored_cas_note_sent(&c, &task, SLICE("lin-kv"), SLICE("{\"type\":\"read\",\"msg_id\":1}"));
  assert_false(ignored_cas_has_failed(&c, &task, SLICE(FAILED)));
  ignored_cas_free(&c);
}

#include "unit.h"

#include "process/stale_replies.h"

#define INIT_BODY "\"dest\":\"n0\",\"body\":{\"type\":\"init\",\"msg_id\":1}}"

enum { TICK_US = 100000, SECOND_US = 1000000 };

static struct storage storage;
static struct stale_replies replies;
static int64_t now_us;

/* Starts a node without files, which gets this line as its first. */
static void start(struct slice init)
{
  storage_init(&storage, nullptr);
  stale_replies_start(&replies, &storage);
  now_us = 100 * (int64_t)SECOND_US;
  stale_replies_begin_turn(&replies, now_us, false);
  stale_replies_note(&replies, init);
}

static void stop(void)
{
  stale_replies_free(&replies);
  storage_free(&storage);
}

static void run_for(int seconds)
{
  for (int i = 0; i < seconds * (SECOND_US / TICK_US); i++)
    stale_replies_begin_turn(&replies, now_us += TICK_US, false);
}

static void pause_for(int seconds)
{
  stale_replies_begin_turn(&replies, now_us += (int64_t)seconds * SECOND_US, false);
}

TEST(a_slow_reply_of_a_running_node_is_sent)
{
  start(SLICE("{\"id\":0,\"src\":\"c0\"," INIT_BODY));
  stale_replies_note(&replies, SLICE("{\"id\":5,\"src\":\"c3\"}"));
  run_for(10);
  assert_false(stale_replies_must_drop(&replies, SLICE("c3")));
  assert_true(stale_replies_deadline_us(&replies) == now_us + TICK_US);
  stop();
}

TEST(a_long_pause_drops_the_replies_that_it_has_delayed)
{
  start(SLICE("{\"id\":0,\"src\":\"c0\"," INIT_BODY));
  stale_replies_note(&replies, SLICE("{\"id\":5,\"src\":\"c3\"}"));
  pause_for(6);
  stale_replies_note(&replies, SLICE("{\"id\":6,\"src\":\"c4\"}"));
  assert_true(stale_replies_must_drop(&replies, SLICE("c3")));
  assert_true(stale_replies_must_drop(&replies, SLICE("c4")));
  assert_false(stale_replies_must_drop(&replies, SLICE("n3")));
  run_for(1);
  stale_replies_note(&replies, SLICE("{\"id\":7,\"src\":\"c4\"}"));
  assert_false(stale_replies_must_drop(&replies, SLICE("c4")));
  stop();
}

TEST(a_short_pause_drops_nothing)
{
  start(SLICE("{\"id\":0,\"src\":\"c0\"," INIT_BODY));
  stale_replies_note(&replies, SLICE("{\"id\":5,\"src\":\"c3\"}"));
  pause_for(2);
  assert_false(stale_replies_must_drop(&replies, SLICE("c3")));
  stop();
}

TEST(a_request_to_the_previous_process_gets_no_reply)
{
  start(SLICE("{\"id\":50,\"src\":\"c0\"," INIT_BODY));
  stale_replies_note(&replies, SLICE("{\"id\":40,\"src\":\"c3\"}"));
  stale_replies_note(&replies, SLICE("{\"id\":51,\"src\":\"c4\"}"));
  assert_true(stale_replies_must_drop(&replies, SLICE("c3")));
  assert_false(stale_replies_must_drop(&replies, SLICE("c4")));
  stop();
}

TEST(it_is_off_unless_init_has_an_id)
{
  start(SLICE("{\"src\":\"c0\"," INIT_BODY));
  stale_replies_note(&replies, SLICE("{\"id\":5,\"src\":\"c3\"}"));
  pause_for(6);
  assert_false(stale_replies_must_drop(&replies, SLICE("c3")));
  assert_true(stale_replies_deadline_us(&replies) == INT64_MAX);
  stop();
}

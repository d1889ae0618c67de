#include "unit.h"

#include "node/node_data.h"
#include "node_fixture.h"

#include <stdio.h>

/* A handler that asks n2 and returns the result. */
#define ASK \
  "node.on('x', function(msg) local reply, err = node.rpc('n2', {type='q'}, msg.body.timeout) " \
  "if reply then return {type='got', reply=reply, err=err} end " \
  "return {type='failed', code=err.code, name=err.name, text=err.text, definite=err.definite} " \
  "end) "

/* The node has sent request `number`, from 1, to n2. */
static void assert_request(struct node_fixture *f, int number)
{
  char message[128];
  (void)snprintf(message, sizeof message,
                 "{\"src\":\"n1\",\"dest\":\"n2\",\"body\":{\"type\":\"q\",\"msg_id\":%d}}",
                 FIRST_REQUEST - 1 + number);
  assert_sent(f, message);
}

/* n2 replies to a request; `fields` is the rest of the body. */
static void answer(struct node_fixture *f, int number, const char *fields)
{
  char line[256];
  int length =
    snprintf(line, sizeof line, "{\"src\":\"n2\",\"dest\":\"n1\",\"body\":{\"in_reply_to\":%d,%s}}",
             FIRST_REQUEST - 1 + number, fields);
  assert_in_range(length, 1, sizeof line - 1);
  fixture_receive(f, line);
}

/* No request is pending. */
static void assert_at_rest(struct node_fixture *f)
{
  assert_int_equal(f->node->rpcs.count, 0);
  assert_int_equal(f->node->unfinished, 0);
  assert_true(node_next_deadline_us(f->node) == NODE_NEVER);
}

TEST(replies_find_their_requests_in_any_order)
{
  enum { COUNT = 200 };
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function(msg) local r = assert(node.rpc('n2', {type='q'})) "
                    "assert(r.n == msg.body.msg_id) return {type='x_ok'} end)");
  for (int i = 1; i <= COUNT; i++)
    fixture_ask(&f, i, "\"type\":\"x\"");
  assert_int_equal(f.world.sent_count, COUNT + 1);
  assert_int_equal(f.node->rpcs.count, COUNT);
  fake_platform_forget(&f.world);
  for (int i = 0; i < COUNT; i++) {
    int id = i * 77 % COUNT + 1;
    char fields[64];
    (void)snprintf(fields, sizeof fields, "\"type\":\"q_ok\",\"n\":%d", id);
    answer(&f, id, fields);
    (void)snprintf(fields, sizeof fields, "\"type\":\"x_ok\",\"in_reply_to\":%d", id);
    assert_reply(&f, fields);
  }
  assert_at_rest(&f);
  fixture_stop(&f);
}

#define TIMED_OUT \
  "\"type\":\"failed\",\"in_reply_to\":10,\"code\":0,\"name\":\"timeout\",\"text\":\"no reply in " \
  "time\",\"definite\":false"

TEST(a_request_runs_out_of_time)
{
  struct node_fixture f;
  fixture_start(&f, ASK);
  fixture_ask(&f, 10, "\"type\":\"x\",\"timeout\":2.5");
  assert_request(&f, 1);
  fixture_pass(&f, 5 * SECOND / 2 - 1);
  assert_nothing_sent(&f);
  assert_int_equal(f.node->unfinished, 1);
  fixture_pass(&f, 1);
  assert_reply(&f, TIMED_OUT);
  assert_at_rest(&f);
  answer(&f, 1, "\"type\":\"q_ok\"");    /* too late */
  answer(&f, 2, "\"type\":\"q_ok\"");    /* to no request */
  fixture_ask(&f, 10, "\"type\":\"x\""); /* the default is a second */
  assert_request(&f, 2);
  fixture_pass(&f, SECOND - 1);
  assert_nothing_sent(&f);
  fixture_pass(&f, 1);
  assert_reply(&f, TIMED_OUT);
  fixture_ask(&f, 10, "\"type\":\"x\",\"timeout\":0"); /* in the next turn */
  assert_request(&f, 3);
  node_advance(f.node);
  assert_reply(&f, TIMED_OUT);
  fixture_stop(&f);
}

TEST(a_reply_at_the_last_moment_counts)
{
  struct node_fixture f;
  fixture_start(&f, ASK);
  fixture_ask(&f, 10, "\"type\":\"x\"");
  assert_request(&f, 1);
  f.world.now_us += 2 * SECOND; /* the node was busy; it reads before it checks time */
  answer(&f, 1, "\"type\":\"q_ok\"");
  assert_reply(&f, "\"type\":\"got\",\"in_reply_to\":10,\"reply\":{\"type\":\"q_ok\","
                   "\"in_reply_to\":" FIRST_TEXT "}");
  fixture_ask(&f, 10, "\"type\":\"x\"");
  assert_request(&f, 2);
  answer(&f, 2, "\"type\":\"error\",\"code\":20,\"text\":\"no key\"");
  assert_reply(&f, "\"type\":\"failed\",\"in_reply_to\":10,\"code\":20,\"text\":\"no key\","
                   "\"name\":\"key_does_not_exist\",\"definite\":true");
  assert_at_rest(&f);
  fixture_stop(&f);
}

/* The other node may have done its work, so the error is indefinite. */
TEST(a_reply_that_cannot_be_read)
{
  struct node_fixture f;
  fixture_start(&f, ASK);
  fixture_ask(&f, 10, "\"type\":\"x\"");
  assert_request(&f, 1);
  answer(&f, 1, "\"type\":\"q_ok\",\"a\":1,\"a\":2");
  assert_logged(&f, "line 3, from n2: ");
  fixture_pass(&f, SECOND);
  assert_reply(&f, TIMED_OUT);
  assert_at_rest(&f);
  fixture_stop(&f);
}

TEST(a_request_that_is_not_sent_leaves_nothing)
{
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function() local ok, why = pcall(node.rpc, 'n2', {type='q', "
                    "f=print}) node.log(why) node.rpc('n2', {type='q'}) end)");
  fixture_ask(&f, 10, "\"type\":\"x\"");
  assert_logged(&f, "node.rpc: f: cannot encode a function");
  assert_request(&f, 1); /* the failed call used no id */
  assert_int_equal(f.node->rpcs.count, 1);
  answer(&f, 1, "\"type\":\"q_ok\"");
  assert_at_rest(&f);
  fixture_stop(&f);
}

TEST(a_script_that_tries_again_for_ever_lets_the_node_end)
{
  struct node_fixture f;
  fixture_start(&f, "local tries = 0 node.spawn(function() repeat local r = node.rpc('n2', "
                    "{type='q'}) tries = tries + 1 until r end) "
                    "node.on('x', function() while tries < 4 do node.sleep(0) end "
                    "return {type='x_ok', tries=tries} end)");
  fixture_ask(&f, 10, "\"type\":\"x\"");
  assert_request(&f, 1);
  node_close_input(f.node); /* must return */
  for (int turn = 0; turn < 6; turn++)
    node_advance(f.node);
  assert_reply(&f, "\"type\":\"x_ok\",\"in_reply_to\":10,\"tries\":4");
  assert_int_equal(f.node->unfinished, 0);
  fixture_stop(&f);
}

/* The output gate, on a disk whose syncs the test ends. tests/lua/hearsay/gate_spec.lua has the
 * rules as a script sees them. */
#include "unit.h"

#include "flaky_disk.h"
#include "node/disk/gate.h"
#include "node_fixture.h"

static const char script[] =
  "local l "
  "node.on('open', function() l = assert(require('hearsay.log').open('log')) end) "
  "node.on('append', function() l:append('k', 1) return {type = 'ok'} end) "
  "node.on('read', function() return {type = 'ok'} end) "
  "node.on('ask', function() l:append('k', 1) "
  "  return {type = 'ok', why = select(2, node.rpc('n2', {type = 'ping'}, 1)).name} end)";

struct fixture {
  struct node_fixture f;
  struct flaky_disk disk;
};

static void begin(struct fixture *b)
{
  flaky_open(&b->disk, 1);
  fixture_start(&b->f, script);
  flaky_attach(&b->disk, &b->f.world);
  fixture_ask(&b->f, 1, "\"type\":\"open\"");
}

static void end(struct fixture *b)
{
  fixture_stop(&b->f);
  assert_int_equal(b->disk.open_files, 0);
  flaky_close(&b->disk);
}

/* Ends the sync that is under way, and gives the node a turn. */
static void end_sync(struct fixture *b)
{
  flaky_pass(&b->disk, FLAKY_SYNC_US);
  assert_nothing_sent(&b->f);
  node_advance(b->f.node);
}

TEST_WITH(messages_wait_for_the_changes_before_them_and_keep_their_order, struct fixture *b)
{
  fixture_ask(&b->f, 2, "\"type\":\"append\"");
  fixture_ask(&b->f, 3, "\"type\":\"read\"");
  fixture_ask(&b->f, 4, "\"type\":\"append\"");
  assert_nothing_sent(&b->f);
  end_sync(b);
  assert_reply(&b->f, "\"type\":\"ok\",\"in_reply_to\":2");
  assert_reply(&b->f, "\"type\":\"ok\",\"in_reply_to\":3");
  assert_nothing_sent(&b->f);
  end_sync(b);
  assert_reply(&b->f, "\"type\":\"ok\",\"in_reply_to\":4");
  assert_null(b->f.node->gate.logs);
  assert_int_equal(gate_held_bytes(&b->f.node->gate), 0);
}

TEST_WITH(the_time_out_of_a_request_starts_when_it_leaves, struct fixture *b)
{
  fixture_ask(&b->f, 2, "\"type\":\"ask\"");
  fixture_pass(&b->f, 5 * SECOND);
  end_sync(b);
  assert_sent(&b->f,
              "{\"src\":\"n1\",\"dest\":\"n2\",\"body\":{\"type\":\"ping\",\"msg_id\":" FIRST_TEXT
              "}}");
  fixture_pass(&b->f, SECOND - 1);
  assert_nothing_sent(&b->f);
  fixture_pass(&b->f, 1);
  assert_reply(&b->f, "\"type\":\"ok\",\"why\":\"timeout\",\"in_reply_to\":2");
}

TEST_WITH(a_node_that_ends_drops_its_held_messages, struct fixture *b)
{
  fixture_ask(&b->f, 2, "\"type\":\"append\"");
  assert_true(gate_held_bytes(&b->f.node->gate) > 0);
}

#include "unit.h"

#include "node/node_data.h"
#include "node_fixture.h"

/* tell(text) logs the text and the milliseconds since the start. */
#define TELL \
  "local function tell(text) node.log('%s %.0f', text, (node.now() - 777) * 1000) " \
  "end "

TEST(after_no_time_is_the_next_turn)
{
  struct node_fixture f;
  fixture_start(&f, "local function again() node.log('ran') node.after(0, again) end "
                    "node.on_init(function() node.after(0, again) end)");
  for (int turn = 0; turn < 3; turn++) {
    assert_log(&f, "ran"); /* once a turn, though the clock stands still */
    node_advance(f.node);
  }
  fixture_drop(&f);
}

TEST(a_stall_skips_the_periods_it_missed)
{
  struct node_fixture f;
  fixture_start(&f, TELL "node.every(1, function() tell('tick') end)");
  f.world.now_us += 1300000; /* a late turn does not shift the next */
  node_advance(f.node);
  fixture_pass(&f, 700000);
  assert_log(&f, "tick 1300\ntick 2000");
  f.world.now_us += 3300000;
  for (int turn = 0; turn < 4; turn++)
    node_advance(f.node);
  assert_log(&f, "tick 5300"); /* once, not five times */
  fixture_pass(&f, 1999999);
  assert_log(&f, "tick 6300");
  fixture_pass(&f, 1);
  assert_log(&f, "tick 7300");
  fixture_stop(&f);
}

TEST(a_function_that_waits_does_not_hold_up_its_timer)
{
  struct node_fixture f;
  fixture_start(&f, TELL "local n = 0 node.every(1, function() n = n + 1 local me = n "
                         "node.sleep(1.5) tell('woke ' .. me) end)");
  fixture_pass(&f, 3600000);
  assert_log(&f, "woke 1 2500\nwoke 2 3500");
  fixture_drop(&f);
}

TEST(a_spent_timer_is_collected)
{
  struct node_fixture f;
  fixture_start(&f,
                "local weak = setmetatable({}, {__mode = 'k'}) "
                "local function hold() local big = {} weak[big] = true "
                "return function() return big end end "
                "node.after(1, hold()) node.every(1, hold()):cancel() "
                "local t t = node.every(1, (function(h) return function() h() t:cancel() t = nil "
                "end end)(hold())) "
                "node.on('x', function() collectgarbage() collectgarbage() "
                "node.log(next(weak) and 'held' or 'free') end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_log(&f, "held");
  fixture_pass(&f, SECOND);
  fixture_ask(&f, 3, "\"type\":\"x\"");
  assert_log(&f, "free");
  fixture_stop(&f);
}

/* The finalizer runs after the node has stopped. */
TEST(a_finalizer_at_the_end_may_touch_timers)
{
  struct node_fixture f;
  fixture_start(&f, "local t = node.every(1, print) "
                    "local keep = setmetatable({}, {__gc = function() t:cancel() "
                    "node.after(1, print) node.spawn(print) node.send('n2', {type='bye'}) end}) "
                    "node.on('x', function() return keep end)");
  node_free(f.node);
  f.node = NULL;
  assert_sent(&f, "{\"src\":\"n1\",\"dest\":\"n2\",\"body\":{\"type\":\"bye\"}}");
  fixture_stop(&f);
}

TEST(timers_and_requests_have_limits)
{
  struct limits limits = limits_default;
  struct node_fixture f;
  limits.timers = limits.rpcs = 2;
  fixture_start_limited(&f, &limits,
                        "node.on('x', function() for i = 1, 3 do node.after(1, print) end end) "
                        "node.on('y', function() for i = 1, 3 do "
                        "node.spawn(node.rpc, 'n2', {type='q'}) end end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, "too many timers: 2 are pending");
  assert_logged(&f, "--max-timers");
  fixture_ask(&f, 3, "\"type\":\"y\"");
  fixture_pass(&f, 0);
  assert_logged(&f, "--max-rpcs");
  fixture_drop(&f);
}

TEST(a_timer_that_finds_no_free_task_fires_later)
{
  struct limits limits = limits_default;
  struct node_fixture f;
  limits.tasks = 3;
  fixture_start_limited(&f, &limits,
                        "for i = 1, 3 do node.after(0.5, function() node.sleep(1) end) end "
                        "node.after(1, function() node.log('it has fired') end)");
  fixture_pass(&f, 1400000);
  assert_logged(&f, "a timer's function is called later");
  fixture_pass(&f, 200000);
  assert_logged(&f, "it has fired");
  fixture_drop(&f);
}

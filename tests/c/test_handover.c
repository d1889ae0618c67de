/* Locks, batches and time-outs where work takes time, as on a real node. */
#include "unit.h"

#include "node/node_data.h"
#include "node_fixture.h"

#include <stdio.h>

/* work(ms) */
static int work(lua_State *L)
{
  struct fake_platform *world = node_of(L)->platform.ctx;
  world->turn_us += 1000 * lua_tointeger(L, 1);
  return 0;
}

/* Runs `code` in a handler for two seconds. It must print "done" and nothing else. Its `step(i)`
 * works for 2 ms, and checks the order. `ticks` counts the calls of a timer of 10 ms. */
static void run(const char *code)
{
  struct node_fixture f;
  char script[1024];
  (void)snprintf(script, sizeof script,
                 "local tasks, steps, ticks = require 'hearsay.tasks', 0, 0 "
                 "local lock = tasks.lock() "
                 "local group = tasks.group_commit { flush = function(items) "
                 "  assert(steps == items[1] - 1, 'an early flush') return items end } "
                 "local function step(i) work(2) steps = steps + 1 assert(i == steps, i) end "
                 "local function add(i) step(group:add(i)) end "
                 "node.on('x', function() node.every(0.01, function() ticks = ticks + 1 end) "
                 "  %s print('done') end)",
                 code);
  fixture_start(&f, script);
  lua_pushglobaltable(f.node->L);
  lua_pushliteral(f.node->L, "work");
  lua_pushcfunction(f.node->L, work);
  lua_rawset(f.node->L, -3);
  lua_pop(f.node->L, 1);
  fixture_ask(&f, 2, "\"type\":\"x\"");
  for (const int64_t end_us = f.world.now_us + 2 * SECOND; f.world.now_us < end_us;) {
    const int64_t next_us = node_next_deadline_us(f.node);
    const int64_t now_us = f.world.now_us + f.world.turn_us;
    f.world.now_us = next_us > now_us ? next_us : now_us;
    f.world.turn_us = 0;
    node_advance(f.node);
  }
  assert_log(&f, "done");
  fixture_stop(&f);
}

TEST(a_timer_fires_between_the_tasks_of_a_lock)
{
  run("for i = 1, 500 do node.spawn(lock.run, lock, step, i) end "
      "lock:run(node.sleep, 0) lock:run(step, 501) assert(ticks >= 99, ticks)");
}

TEST(a_timer_fires_between_the_callers_of_a_batch)
{
  run("for i = 1, 500 do node.spawn(add, i) end node.sleep(0) add(501) "
      "assert(ticks >= 99 and ticks <= 101, ticks)");
}

TEST(the_next_batch_waits_for_the_postponed_callers)
{
  run("for i = 1, 100 do node.spawn(add, i) end node.sleep(0.05) assert(steps < 100) add(101)");
}

TEST(a_queue_gets_half_of_a_busy_node)
{
  run("node.spawn(function() while steps < 500 do work(50) node.sleep(0) end end) "
      "for i = 1, 200 do node.spawn(add, i) end node.sleep(1.1) assert(steps == 200, steps)");
}

TEST(work_before_a_wait_does_not_shorten_its_time_out)
{
  run("local began = node.now() work(250) assert(not node.condition():wait(0.2)) "
      "assert(math.abs(node.now() - began - 0.45) < 1e-4)");
}

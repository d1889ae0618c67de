#include "unit.h"

#include "script_helpers.h"
#include "sim/bind/modules.h"
#include "sim/interrupt.h"

#include <lauxlib.h>

#include <signal.h>
#include <stdio.h>

/* sweep(count, threads, chunk, take) begins at 5. The chunk returns what the threads call. */
static const char prelude[] = "local function sweep(count, threads, chunk, take) "
                              "  require 'hearsay.machine'.sweep({module = "
                              "'tests.lua.fixtures.sweep_module', argument = chunk, "
                              "    first = 5, count = count, threads = threads}, take) end "
                              "local function none() end ";

static int interrupt(lua_State *L)
{
  (void)L;
  return raise(SIGINT);
}

/* Runs code behind the prelude. Its error contains this text; "nil": there is none. */
static void assert_runs(const char *code, const char *error)
{
  char text[1024];
  lua_State *L = make_state(&(struct state_options){.root = ".", .open_modules = bind_all_modules});
  lua_register(L, "interrupt", interrupt);
  assert_in_range(snprintf(text, sizeof text, "%s%s", prelude, code), 1, sizeof text - 1);
  assert_run_has(L, text, error);
  state_close(L);
}

TEST(every_number_comes_once_and_in_order)
{
  assert_runs("for _, threads in ipairs{1, 2, 8} do for _, count in ipairs{0, 1, 7, 500} do "
              "  local next = 5 "
              "  sweep(count, threads, [[return function(n) return ('x'):rep(n % 99) .. n end]], "
              "    function(n, text) assert(n == next and text == ('x'):rep(n % 99) .. n) "
              "    next = next + 1 end) "
              "  assert(next == 5 + count) end end",
              "nil");
}

TEST(an_eager_sweep_does_not_wait_for_a_slow_number_and_interrupts_it)
{
  assert_runs("local count = 0 require 'hearsay.machine'.sweep({module = "
              "'tests.lua.fixtures.sweep_module', first = 0, count = 9, threads = 2, "
              "is_eager = true, argument = [[return function(n) "
              "  while n == 0 and require 'hearsay.machine'.wait(0.01) do end return '' end]]}, "
              "function(n) assert(n ~= 0) count = count + (n and 1 or 0) "
              "  return count == 8 and not n end) assert(count == 8)",
              "nil");
}

TEST(the_caller_ends_it)
{
  assert_runs("local last sweep(1000, 3, [[return tostring]], "
              "function(n) last = n return n == 9 end) assert(last == 9)",
              "nil");
}

TEST(errors_come_to_the_caller)
{
  assert_runs("sweep(9, 2, [[error('in the module')]], none)", "in the module");
  assert_runs("sweep(9, 2, [[return function(n) if n == 7 then error('why') end return '' end]], "
              "none)",
              "7: ");
  assert_runs("sweep(9, 2, [[return tostring]], function(n) error('it is ' .. n) end)", "it is 5");
}

/* The watchdog has a timer for each thread that runs nodes. */
TEST(threads_leave_no_timer_behind)
{
  int before = count_timers();
  assert_runs("sweep(20, 4, [[return function(n) local w = require 'hearsay.world'.new({seed = n}) "
              "assert(w:add_node('n1', {'challenges/echo_1.lua'})) return '' end]], none)",
              "nil");
  assert_int_equal(count_timers(), before);
}

/* The last test, because an interrupt cannot be undone. */
TEST(an_interrupt_ends_it)
{
  interrupt_watch();
  assert_runs("local last sweep(1000, 2, [[return tostring]], "
              "function(n) last = n if n == 9 then interrupt() end end) assert(last == 9)",
              "nil");
}

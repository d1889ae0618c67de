/* Coroutines of handlers. */
#include "unit.h"

#include "node/node_data.h"
#include "node_fixture.h"

#include <stdio.h>
#include <string.h>

TEST(any_other_error_is_a_crash)
{
  static const struct {
    const char *statement, *text;
    int has_line;
  } cases[] = {
    {"error('why')", "why", 1},
    {"local x = undeclared", "undeclared global 'undeclared'", 1},
    {"error()", "nil", 0},
    {"error({code='20', text='t'})", "is not a string", 0},
    {"error({code=-1, text='t'})", "is not a string", 0},
    {"error({code=20})", "is not a string", 0},
    {"error(setmetatable({}, {__tostring=function() return 'told' end}))", "told", 0},
    {"error(setmetatable({}, {__tostring=function() error('x') end}))", ":3: x", 0},
    {"local function f() return 1 + f() end f()", "stack overflow", 1},
    {"error('a\\xffb', 0)", "a?b", 0},
    {"coroutine.yield(1)", "a handler may not call coroutine.yield itself", 0},
  };
  struct node_fixture f;
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    char script[256], text[256];
    (void)snprintf(script, sizeof script,
                   "\nnode.on('x', function(msg)\n%s\nend) node.on('y', function() "
                   "return {type='y_ok'} end)",
                   cases[i].statement);
    fixture_start(&f, script);
    fixture_ask(&f, 2, "\"type\":\"x\"");
    (void)snprintf(text, sizeof text, "%s%s%s", cases[i].has_line ? f.path : "",
                   cases[i].has_line ? ":3: " : "", cases[i].text);
    assert_error_reply(&f, 2, 13, text);
    assert_logged(&f, "\nstack traceback:\n");
    fixture_ask(&f, 3, "\"type\":\"y\"");
    assert_reply(&f, "\"type\":\"y_ok\",\"in_reply_to\":3");
    fixture_stop(&f);
  }
}

TEST(a_failed_handler_closes_its_variables)
{
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function() local guard <close> = setmetatable({}, {__close = "
                    "function() node.log('closed') end}) node.sleep(1) error('why', 0) end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  fixture_pass(&f, SECOND);
  assert_error_reply(&f, 2, 13, "why");
  assert_logged(&f, "n1 closed\n");
  fixture_stop(&f);
}

TEST(a_handler_without_an_end_is_ended)
{
  struct limits limits = limits_default;
  struct node_fixture f;
  limits.instructions = 1000000;
  fixture_start_limited(&f, &limits,
                        "\nnode.on('x', function() while true do pcall(function()\n"
                        "while true do end end) end end) "
                        "node.on('y', function() return {type='y_ok'} end)");
  assert_string_equal(f.node->run_away.text, "");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, ":3: over 1000000 instructions without an end");
  assert_logged(&f, ":3: over 1000000 instructions");
  assert_non_null(strstr(f.node->run_away.text, ":3: over 1000000 instructions"));
  fixture_ask(&f, 3, "\"type\":\"y\"");
  assert_reply(&f, "\"type\":\"y_ok\",\"in_reply_to\":3");
  fixture_stop(&f);
}

/* So a script can store data by coroutine. */
TEST(each_message_has_a_new_coroutine)
{
  struct node_fixture f;
  fixture_start(&f, "local seen = setmetatable({}, {__mode='k'}) "
                    "local function look() local co = coroutine.running() local left = seen[co] "
                    "seen[co] = true return left end "
                    "node.on('x', function() assert(not look()) assert(look()) "
                    "node.spawn(function() assert(not look()) end) "
                    "node.after(0, function() assert(not look()) end) return {type='x_ok'} end)");
  for (int i = 2; i < 10; i++) {
    fixture_ask(&f, i, "\"type\":\"x\"");
    assert_true(slice_contains(bytes_slice(&f.world.sent), "x_ok"));
    fake_platform_forget(&f.world);
    fixture_pass(&f, 0);
    assert_nothing_logged(&f);
  }
  fixture_stop(&f);
}

TEST(nobody_else_resumes_or_closes_a_handler)
{
  static const char *const attempts[] = {
    "assert(coroutine.resume(co))",
    "coroutine.close(co)",
  };
  struct node_fixture f;
  for (size_t i = 0; i < 2 * COUNT_OF(attempts); i++) {
    char script[512];
    (void)snprintf(script, sizeof script,
                   "local co node.on('x', function() co = coroutine.running() %s "
                   "return {type='x_ok'} end) node.on('y', function() %s end)",
                   i % 2 == 0 ? "node.sleep(1)" : "assert(node.rpc('n2', {type='q'}))",
                   attempts[i / 2]);
    fixture_start(&f, script);
    fixture_ask(&f, 2, "\"type\":\"x\"");
    fake_platform_forget(&f.world); /* the request */
    fixture_ask(&f, 3, "\"type\":\"y\"");
    assert_error_reply(&f, 3, 13, "the coroutine of a handler is the host's");
    assert_logged(&f, "the coroutine of a handler is the host's");
    if (i % 2 == 0)
      fixture_pass(&f, SECOND);
    else
      fixture_receive(&f, "{\"src\":\"n2\",\"dest\":\"n1\",\"body\":{\"in_reply_to\":" FIRST_TEXT
                          ",\"type\":\"q_ok\"}}");
    assert_reply(&f, "\"type\":\"x_ok\",\"in_reply_to\":2");
    fixture_stop(&f);
  }
}

TEST(a_sleep_of_no_time_waits_for_the_next_turn)
{
  struct node_fixture f;
  fixture_start(&f, "local count, stop = 0, false "
                    "node.on('spin', function() while not stop do count = count + 1 node.sleep(0) "
                    "end return {type='spin_ok', count=count} end) "
                    "node.on('stop', function() stop = true end)");
  fixture_ask(&f, 2, "\"type\":\"spin\"");
  for (int turn = 0; turn < 5; turn++)
    node_advance(f.node);
  assert_nothing_sent(&f);
  fixture_ask(&f, 3, "\"type\":\"stop\"");
  node_advance(f.node);
  assert_reply(&f, "\"type\":\"spin_ok\",\"in_reply_to\":2,\"count\":7");
  fixture_stop(&f);
}

TEST(waiting_is_fine_below_lua_functions)
{
  struct node_fixture f;
  fixture_start(&f, "local meta = setmetatable({}, {__index = function(_, k) node.sleep(1) "
                    "return k end}) "
                    "node.on('x', function() local ok, key = pcall(function() return meta.key end) "
                    "assert(ok) for _ in function() node.sleep(1) end do end "
                    "return {type='x_ok', key=key} end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  fixture_pass(&f, 2 * SECOND);
  assert_reply(&f, "\"type\":\"x_ok\",\"in_reply_to\":2,\"key\":\"key\"");
  fixture_stop(&f);
}

TEST(coroutines_have_a_limit)
{
  struct limits limits = limits_default;
  struct node_fixture f;
  limits.tasks = 3;
  fixture_start_limited(&f, &limits,
                        "node.on('x', function() node.sleep(1) end) "
                        "node.on('y', function() node.spawn(print) end)");
  for (int i = 0; i < 2; i++)
    fixture_ask(&f, 2, "\"type\":\"x\"");
  fixture_ask(&f, 4, "\"type\":\"y\"");
  assert_error_reply(&f, 4, 13, "node.spawn: too many tasks: 3 coroutines have not ended");
  assert_logged(&f, "--max-tasks");
  fixture_ask(&f, 5, "\"type\":\"x\"");
  fixture_ask(&f, 6, "\"type\":\"x\"");
  assert_error_reply(&f, 6, 11, "too many tasks: 3 coroutines have not ended");
  assert_logged(&f, "--max-tasks");
  fixture_pass(&f, SECOND);
  fixture_ask(&f, 7, "\"type\":\"x\""); /* there is room again */
  fixture_stop(&f);
}

static int64_t kilobytes(struct node_fixture *f)
{
  for (int i = 0; i < 3; i++)
    lua_gc(f->node->L, LUA_GCCOLLECT);
  return lua_gc(f->node->L, LUA_GCCOUNT);
}

TEST(a_burst_of_waiting_handlers_gives_its_memory_back)
{
  enum { COUNT = 5000 };
  struct node_fixture f;
  fixture_start(&f, "node.on('x', function(msg) node.sleep(1) return {type='x_ok'} end)");
  int64_t before = kilobytes(&f);
  for (int i = 0; i < COUNT; i++)
    fixture_ask(&f, i, "\"type\":\"x\"");
  assert_int_equal(f.node->unfinished, COUNT);
  assert_true(kilobytes(&f) > before + COUNT / 2);
  fixture_pass(&f, SECOND);
  assert_int_equal(f.node->unfinished, 0);
  assert_int_equal(f.world.sent_count, COUNT + 1);
  assert_true(kilobytes(&f) < before + 1024);
  fixture_drop(&f);
}

TEST(only_the_own_coroutine_of_a_handler_can_wait)
{
  struct node_fixture f;
  fixture_start(&f,
                "node.on('x', function() coroutine.wrap(function() node.sleep(1) end)() end) "
                "node.on('y', function() table.sort({1, 2}, function() node.sleep(1) end) end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, "in the handler's own coroutine");
  fixture_ask(&f, 3, "\"type\":\"y\"");
  assert_error_reply(&f, 3, 13, "inside a C function such as table.sort");
  fixture_drop(&f);
}

TEST(a_module_cannot_wait_while_it_loads)
{
  struct node_fixture f;
  fixture_start(&f, "package.preload.lazy = function() node.sleep(1) end "
                    "node.on('x', function() require 'lazy' end)");
  fixture_ask(&f, 2, "\"type\":\"x\"");
  assert_error_reply(&f, 2, 13, "a module cannot call it while require loads that module");
  fixture_drop(&f);
}

#include "unit.h"

#include "node/inspect/contents.h"
#include "node/inspect/quote.h"
#include "node/inspect/snapshot.h"
#include "node/inspect/stacks.h"
#include "node_fixture.h"

#include <lauxlib.h>

struct fixture {
  struct node_fixture node;
  lua_State *L;
  struct bytes text;
};

static void begin(struct fixture *f)
{
  fixture_start(&f->node, "");
  f->L = f->node.node->L;
  f->text = (struct bytes){0};
}

static void end(struct fixture *f)
{
  lua_settop(f->L, 0);
  bytes_free(&f->text);
  fixture_stop(&f->node);
}

static const char *printed(struct fixture *f, const char *code)
{
  assert_false(luaL_dostring(f->L, code));
  contents_replace(f->L, -1);
  return lua_tostring(f->L, -1);
}

TEST_WITH(print_and_stacks_show_a_value_alike_and_stacks_allocate_nothing, struct fixture *f)
{
  const char *code = "return {z = 5.0, a = require('hearsay.json').null, "
                     "s = require('hearsay.seen').new({7})}";
  const char *expected = "{a = null, s = set {7}, z = 5.0}";
  assert_string_equal(printed(f, code), expected);
  assert_false(luaL_dostring(f->L, code));
  const size_t used_bytes = state_data(f->L)->memory.used_bytes;
  assert_int_equal(stacks_value(f->L, &f->text), 0);
  assert_int_equal(state_data(f->L)->memory.used_bytes, used_bytes);
  assert_slice(bytes_slice(&f->text), expected);
}

TEST_WITH(an_object_is_data_unless_its_type_declares_otherwise, struct fixture *f)
{
  assert_string_equal(printed(f, "return {require('hearsay.clock.lamport').new(), "
                                 "require('hearsay.tasks').lock(), math}"),
                      "{{time = 0}, (library object), (library object)}");
  assert_string_equal(printed(f, "return setmetatable({1}, {__index = require 'hearsay'})"), "{1}");
}

TEST_WITH(it_calls_no_metamethod_and_ends_at_a_cycle, struct fixture *f)
{
  assert_string_equal(printed(f, "local traps = {__index = error, __pairs = error, __len = error} "
                                 "local t = setmetatable({}, setmetatable(traps, traps)) "
                                 "t.me = t return t"),
                      "{me = (cycle)}");
}

TEST_WITH(a_large_table_costs_bounded_work_and_is_marked, struct fixture *f)
{
  struct snapshot_context context;
  struct snapshot copy = {0};
  assert_false(luaL_dostring(f->L, "local t = {} for i = 1, 1e5 do t[i] = i end return t"));
  assert_true(lua_checkstack(f->L, SNAPSHOT_SLOTS));
  assert_int_equal(snapshot_context_init(&context, f->node.node, f->L), 0);
  assert_int_equal(snapshot_take(&copy, &context, f->L), 0);
  assert_true(copy.is_partial && context.work < 2000);
  assert_int_equal(snapshot_print_root(&copy, 100, 2, &f->text), 0);
  assert_slice(bytes_slice(&f->text), "{1, 2, ..} (at least 1001 entries)");
  snapshot_free(&copy);
  snapshot_context_free(&context);
}

TEST_WITH(a_dict_is_one_table_of_its_entries, struct fixture *f)
{
  struct snapshot_context context;
  struct snapshot copy = {};
  assert_string_equal(printed(f, "d = require('hearsay.dict').new() return d"), "{}");
  assert_string_equal(printed(f, "d:set('a', false) d:set('b', {1}) return d"),
                      "{a = false, b = [1]}");
  assert_string_equal(
    printed(f, "e = require('hearsay.dict').new() e:add{f = 2.5, s = 'a\\nb'} return e"),
    "{f = 2.5, s = \"a\\x0Ab\"}");
  assert_false(luaL_dostring(f->L, "for i = 1, 1e4 do d:set('k' .. i, i) end return d"));
  assert_true(lua_checkstack(f->L, SNAPSHOT_SLOTS));
  assert_int_equal(snapshot_context_init(&context, f->node.node, f->L), 0);
  const int top = lua_gettop(f->L);
  assert_int_equal(snapshot_take(&copy, &context, f->L), 0);
  assert_int_equal(lua_gettop(f->L), top);
  assert_true(copy.is_partial && context.work < 2000);
  assert_string_equal(printed(f, "for i = 2, 1e4 do d:set('k' .. i, nil) end return d"),
                      "{a = false, b = [1], k1 = 1}");
  snapshot_free(&copy);
  snapshot_context_free(&context);
}

TEST_WITH(a_quoted_string_has_no_control_bytes, struct fixture *f)
{
  assert_int_equal(quote_text(SLICE("\"\\\x1b\xff"), &f->text), 0);
  assert_slice(bytes_slice(&f->text), "\"\\\"\\\\\\x1B\\xFF\"");
}

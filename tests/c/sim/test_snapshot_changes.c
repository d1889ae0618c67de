#include "unit.h"

#include "node_fixture.h"
#include "sim/recorder/snapshot_changes.h"

#include <lauxlib.h>

static void append_change(void *ctx, struct snapshot_change change)
{
  assert_false(bytes_format(ctx, "t%.*s %s %.*s;", (int)change.path.length, change.path.data,
                            change.is_added ? "gains" : "=", (int)change.value.length,
                            change.value.data));
}

static void assert_changes(const char *value, const char *edit, const char *expected)
{
  struct node_fixture f;
  struct snapshot_context context;
  struct snapshot before = {0}, after = {0};
  struct bytes text = {0};
  struct error code;
  fixture_start(&f, "");
  lua_State *L = f.node->L;
  error_set(&code, "return function(t) %s return t end, %s", edit, value);
  assert_false(luaL_dostring(L, code.text));
  assert_true(lua_checkstack(L, SNAPSHOT_SLOTS));
  assert_false(snapshot_context_init(&context, f.node, L) || snapshot_take(&before, &context, L));
  lua_call(L, 1, 1);
  assert_false(snapshot_take(&after, &context, L) || bytes_reserve(&text, 1));
  assert_false(snapshot_changes(&before, &after, append_change, &text));
  assert_slice(bytes_slice(&text), expected);
  lua_pop(L, 1);
  bytes_free(&text);
  snapshot_free(&before);
  snapshot_free(&after);
  snapshot_context_free(&context);
  fixture_stop(&f);
}

TEST(it_names_the_field_that_has_changed)
{
  assert_changes("{a = {1}}", "t.a[1] = 1", "");
  assert_changes("{a = {1}}", "t.a[1] = 1.0", "t.a[1] = 1.0;");
  assert_changes("{n1 = true}", "t.n1 = nil", "t[\"n1\"] = nil;");
  assert_changes("require('hearsay.seen').new({1})", "t:add(2)", "t gains 2;");
}

TEST(many_changed_fields_are_one_change)
{
  assert_changes("{}", "for i = 1, 4 do t[i] = i end", "t = {1, 2, 3, 4};");
}

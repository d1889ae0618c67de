#include "unit.h"

#include "script/state_data.h"
#include "script/value.h"
#include "script_helpers.h"
#include "wire/json_read.h"

#include <lauxlib.h>

#include <string.h>

static int is_array(lua_State *L)
{
  lua_pushboolean(L, value_is_array(L, 1));
  return 1;
}

/* A state whose scripts have is_array and null. */
static lua_State *new_state(void)
{
  lua_State *L = make_state(&(struct state_options){.root = "."});
  lua_register(L, "is_array", is_array);
  lua_pushlightuserdata(L, NULL);
  lua_setglobal(L, "null");
  return L;
}

/* Decodes a text to `v`, and checks that a Lua expression is true. */
static void assert_value(lua_State *L, const char *text, int flags, const char *expression)
{
  struct error e;
  int top = lua_gettop(L);
  if (value_decode(L, slice_of(text), flags, &e) != 0)
    fail_msg("%s: %s", text, e.text);
  assert_int_equal(lua_gettop(L), top + 1);
  lua_setglobal(L, "v");
  lua_pushfstring(L, "return %s", expression);
  if (luaL_dostring(L, lua_tostring(L, -1)) != LUA_OK || !lua_toboolean(L, -1))
    fail_msg("%s: not true: %s", text, expression);
  lua_settop(L, top);
}

TEST(values_and_flags)
{
  lua_State *L = new_state();
  assert_value(L, "[1,2,3,4,5,6,7,8,9,10]", 0, "#v == 10 and table.concat(v) == '12345678910'");
  assert_value(
    L, "{\"a\":[],\"b\":{},\"c\":null,\"d\":-0,\"e\":true}", 0,
    "is_array(v.a) and not is_array(v.b) and v.c == null and 1 / v.d < 0 and v.e == true");
  assert_value(L, "{\"a\":1,\"b\":2,\"a\":3}", 0, "v.a == 3");
  assert_value(L, "[{\"a\":{\"a\":1}},{\"a\":2}]", VALUE_UNIQUE_KEYS, "v[1].a.a == 1");
  assert_value(L, "[-9223372036854775809]", VALUE_WIDE,
               "getmetatable(v[1]).__name == 'hearsay.raw' and v[1][1] == '-9223372036854775809'");
  state_close(L);
}

TEST(errors_have_a_position_and_push_nothing)
{
  static const char twice[] = "the same key twice in one object";
  static const struct {
    const char *text, *position, *why;
  } cases[] = {
    {"", "byte 0: ", "expected a value"},
    {"[1,2", "byte 4: ", "expected ',' or ']'"},
    {"{\"a\":[{\"b\":1,}]}", "byte 13: ", "expected a key"},
    {"[1,2]]", "byte 5: ", "expected nothing"},
    {"[\"a\",\"\xff\"]", "byte 6: ", "UTF-8"},
    {"{\"a\":9223372036854775808}", "byte 5: ", "64 bits"},
    {"[nul]", "byte 1: ", "expected a value"},
    {"{\"a\":1,\"a\":2}", "byte 7: ", twice},
    {"{\"a\":false,\"a\":1}", "byte 11: ", twice},
    {"[{\"b\":{\"a\":null,\"c\":{},\"\\u0061\":3}}]", "byte 23: ", twice},
  };
  lua_State *L = new_state();
  lua_pushliteral(L, "below");
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct error e;
    assert_int_equal(value_decode(L, slice_of(cases[i].text), VALUE_UNIQUE_KEYS, &e), -1);
    if (strstr(e.text, cases[i].position) != e.text || strstr(e.text, cases[i].why) == NULL)
      fail_msg("%s: %s", cases[i].text, e.text);
    assert_int_equal(value_decode(L, slice_of(cases[i].text), VALUE_UNIQUE_KEYS, NULL), -1);
    assert_int_equal(lua_gettop(L), 1);
  }
  state_close(L);
}

TEST(depth_has_a_limit)
{
  enum { DEPTH = JSON_MAX_DEPTH };
  char text[2 * DEPTH + 3] = "";
  lua_State *L = new_state();
  struct error e;
  memset(text, '[', DEPTH);
  memset(text + DEPTH, ']', DEPTH);
  assert_value(L, text, 0, "(function() for i = 2, 128 do v = v[1] end return #v == 0 end)()");
  memset(text, '[', DEPTH + 1);
  memset(text + DEPTH + 1, ']', DEPTH + 1);
  assert_int_equal(value_decode(L, slice_of(text), 0, &e), -1);
  assert_string_equal(e.text, "byte 128: nested too deeply");
  state_close(L);
}

static int decode_in_finalizer(lua_State *L)
{
  lua_Integer *count = lua_touserdata(L, lua_upvalueindex(1));
  ++*count;
  assert_int_equal(value_decode(L, SLICE("{\"\\u0041zzc\":1}"), 0, NULL), 0);
  return 0;
}

TEST(a_finalizer_may_decode_meanwhile)
{
  lua_State *L = new_state();
  lua_Integer count = 0;
  lua_createtable(L, 0, 1); // metatable
  lua_pushlightuserdata(L, &count);
  lua_pushcclosure(L, decode_in_finalizer, 1);
  lua_setfield(L, -2, "__gc");
  lua_gc(L, LUA_GCGEN, 0, 0);
  for (int round = 0; round < 5000; round++) {
    lua_newtable(L);
    lua_pushvalue(L, 1);
    lua_setmetatable(L, -2);
    (void)lua_newuserdatauv(L, (size_t)round * 7 % 1000, 0);
    lua_settop(L, 1);
    /* The array grows, so that sometimes the collector runs before the next key. */
    assert_value(L, "{\"a\":[1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17],\"\\u0041abc\":1}", 0,
                 "v.Aabc == 1");
    assert_value(L, "{\"Azzc\":1}", 0, "v.Azzc == 1");
  }
  assert_true(count > 0);
  state_close(L);
}

static int decode_protected(lua_State *L)
{
  const struct slice *text = lua_touserdata(L, 1);
  assert_int_equal(value_decode(L, *text, VALUE_UNIQUE_KEYS, NULL), 0);
  return 1;
}

TEST(out_of_memory_anywhere)
{
  struct slice text = SLICE("{\"k\\n1\":[1,\"\\ta string that is too long to be interned by Lua\","
                            "[[[{}]]],2,3,4,5,6],\"k2\":{\"x\\ny\":1}}");
  lua_State *L = new_state();
  struct arena *pool = &state_data(L)->memory;
  size_t room = 0;
  for (int status = LUA_ERRMEM; status != LUA_OK; room += 8) {
    lua_settop(L, 0);
    lua_gc(L, LUA_GCCOLLECT);
    lua_pushcfunction(L, decode_protected);
    lua_pushlightuserdata(L, &text);
    arena_limit(pool, pool->used_bytes + room);
    status = lua_pcall(L, 1, 1, 0);
    arena_limit(pool, SIZE_MAX);
    assert_true(status == LUA_OK || status == LUA_ERRMEM);
    assert_value(L, text.data, 0, "#v['k\\n1'] == 8 and v.k2['x\\ny'] == 1");
  }
  assert_in_range(room, 500, 5000);
  state_close(L);
}

/* Short strings are cached, and these have the same bytes in another number or place. */
TEST(similar_strings_stay_apart)
{
  lua_State *L = new_state();
  for (int round = 0; round < 2; round++)
    assert_value(L, "[\"a\",\"aa\",\"aaa\",\"aba\",\"aaaa\",\"aaaaa\",\"aaaaaaaa\",\"aaaabaaaa\"]",
                 0, "table.concat(v, ' ') == 'a aa aaa aba aaaa aaaaa aaaaaaaa aaaabaaaa'");
  state_close(L);
}

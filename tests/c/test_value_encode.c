#include "unit.h"

#include "failing_alloc.h"
#include "script/value.h"
#include "script_helpers.h"
#include "wire/json_read.h"

#include <lauxlib.h>

#include <stdio.h>
#include <string.h>

static int make_array(lua_State *L)
{
  lua_settop(L, 1);
  value_mark_array(L);
  return 1;
}

static int make_raw(lua_State *L)
{
  value_push_raw(L, slice_of(lua_tostring(L, 1)));
  return 1;
}

static const char *seven(const struct value_splice *self, lua_State *L, struct slice *text)
{
  (void)self;
  (void)L;
  *text = SLICE("7");
  return nullptr;
}

static int make_splice(lua_State *L)
{
  struct value_splice *s = lua_newuserdatauv(L, sizeof *s, 0);
  s->items = seven;
  lua_createtable(L, 0, 1);
  lua_pushboolean(L, 1);
  lua_setfield(L, -2, VALUE_SPLICE_FIELD);
  lua_setmetatable(L, -2);
  return 1;
}

/* A state whose scripts have array, raw, splice, null, pointer and block. */
static lua_State *new_state(const struct limits *limits)
{
  lua_State *L = make_state(&(struct state_options){.root = ".", .limits = limits});
  lua_register(L, "array", make_array);
  lua_register(L, "raw", make_raw);
  lua_register(L, "splice", make_splice);
  lua_pushlightuserdata(L, NULL);
  lua_setglobal(L, "null");
  lua_pushlightuserdata(L, L);
  lua_setglobal(L, "pointer");
  (void)lua_newuserdatauv(L, 8, 0);
  lua_setglobal(L, "block");
  return L;
}

/* Pushes the value of a Lua expression, or the result of a chunk. */
static void push(lua_State *L, const char *expression)
{
  lua_pushfstring(L, strstr(expression, "return") != NULL ? "%s" : "return %s", expression);
  if (luaL_loadstring(L, lua_tostring(L, -1)) != LUA_OK || lua_pcall(L, 0, 1, 0) != LUA_OK)
    fail_msg("%s", lua_tostring(L, -1));
  lua_remove(L, -2);
}

/* The encoder keeps earlier text in the buffer, and other values on the stack. */
static void assert_text(const char *expression, int flags, const char *text)
{
  lua_State *L = new_state(NULL);
  struct bytes out = {0};
  struct error e;
  assert_int_equal(bytes_append(&out, "front ", 6), 0);
  lua_pushliteral(L, "below");
  push(L, expression);
  if (value_encode(L, -1, flags, &out, &e) != 0)
    fail_msg("%s: %s", expression, e.text);
  assert_int_equal(lua_gettop(L), 2);
  assert_int_equal(bytes_append_byte(&out, '\0'), 0);
  assert_memory_equal(out.data, "front ", 6);
  assert_string_equal(out.data + 6, text);
  bytes_free(&out);
  state_close(L);
}

static void assert_error(const char *expression, int flags, const char *message)
{
  lua_State *L = new_state(NULL);
  struct bytes out = {0};
  struct error e;
  assert_int_equal(bytes_append(&out, "front", 5), 0);
  lua_pushliteral(L, "below");
  push(L, expression);
  assert_int_equal(value_encode(L, 2, flags, &out, &e), -1);
  assert_string_equal(e.text, message);
  assert_true(slice_equal(bytes_slice(&out), SLICE("front")));
  assert_int_equal(lua_gettop(L), 2);
  bytes_free(&out);
  state_close(L);
}

TEST(values_and_sorted_keys)
{
  assert_text("{1,'a\\n',2^53,-0.0,null,false,math.mininteger,{},array{},{{}}}", 0,
              "[1,\"a\\n\",9007199254740992.0,-0.0,null,false,-9223372036854775808,{},[],[{}]]");
  assert_text("{b=1,a={z=1,['']=2},aa=4,B=5}", VALUE_SORTED_KEYS,
              "{\"B\":5,\"a\":{\"\":2,\"z\":1},\"aa\":4,\"b\":1}");
}

TEST(text_can_be_spliced_in)
{
  assert_text("raw'[1, 2]'", 0, "[1, 2]");
  assert_text("{raw'1',{a=raw'{}'}}", 0, "[1,{\"a\":{}}]");
  assert_text("splice()", 0, "[7]");
  assert_text("{messages=splice()}", VALUE_SORTED_KEYS, "{\"messages\":[7]}");
  assert_error("local r = raw'1' r[1] = nil return {r}", 0,
               "[1]: a json.raw value that has lost its text");
}

#define BAD_KEYS "object keys must be strings, and arrays must be 1..n without holes"
#define MIXED "an array that also has other keys, or holes (nil)"
#define HOLE(has, lacks) \
  "arrays must be 1..n without holes, but this table has the key " #has \
  " and lacks the key " #lacks ". Send a list without gaps, or use tostring(key)"

TEST(an_error_names_the_path_to_the_value)
{
  static const struct {
    const char *value, *message;
  } cases[] = {
    {"print", "cannot encode a function"},
    {"nil", "cannot encode a nil"},
    {"coroutine.create(print)", "cannot encode a thread"},
    {"pointer", "cannot encode a userdata"},
    {"block", "cannot encode this userdata"},
    {"1/0", "JSON has no number for infinity or nan"},
    {"'a\\xff'", "a string that is not valid UTF-8"},
    {"{messages={1,2,{x=print}}}", "messages[3].x: cannot encode a function"},
    {"{{{a={0/0}}}}", "[1][1].a[1]: JSON has no number for infinity or nan"},
    {"{a={['\\xff']=1}}", "a: a key that is not valid UTF-8"},
    {"{a={[true]=1}}", "a: " BAD_KEYS},
    {"{[1.5]=1}", BAD_KEYS},
    {"{[-1]=1}", BAD_KEYS ". The key -1 is an integer, so send a list, or use tostring(key)"},
    {"{x={[2]=1}}",
     "x: " BAD_KEYS ". The key 2 is an integer, so send a list, or use tostring(key)"},
    {"{1,[3]=3}", HOLE(3, 2)},
    {"{x={1,2,nil,4}}", "x: " HOLE(4, 3)},
    {"{[0]=0,1}", BAD_KEYS ". The key 0 is an integer, so send a list, or use tostring(key)"},
    {"{1,2,x=1}", MIXED},
    {"array{1,x=2}", MIXED},
    {"array{[2]=2}", HOLE(2, 1)},
    {"{1,[1.5]=1}", MIXED},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    assert_error(cases[i].value, 0, cases[i].message);
    assert_error(cases[i].value, VALUE_SORTED_KEYS, cases[i].message);
  }
}

TEST(no_key_of_an_array_is_lost)
{
  assert_text("local t = {} for i = 5, 1, -1 do t[i] = i end return t", 0, "[1,2,3,4,5]");
  assert_text("local t = {a=1,b=2,c=3} t.a = nil t.b = nil t.c = nil t[1] = 1 return t", 0, "[1]");
  assert_text("local t = {1,2,3,4,5} t[4] = nil t[5] = nil return t", 0, "[1,2,3]");
  static const char *const makers[] = {
    "local t = {%c=1,b=2,c=3} t.b = nil t.c = nil t[1] = 'a' return t",
    "local t = {} t[1] = 'a' t.%c = 1 return t",
    "local t = {} t.%c = 1 t[2] = 'b' t[1] = 'a' return t",
    "local t = {} for i = 9, 1, -1 do t[i] = i end t.%c = 1 return t",
    "local t = {} t.%c = 1 for i = 9, 1, -1 do t[i] = i end return t",
  };
  for (size_t i = 0; i < COUNT_OF(makers); i++)
    for (int name = 'd'; name <= 'w'; name++) {
      char maker[128], *at;
      (void)snprintf(maker, sizeof maker, "%s", makers[i]);
      at = strchr(maker, '%');
      *at = (char)name;
      memmove(at + 1, at + 2, strlen(at + 1));
      assert_error(maker, 0, MIXED);
    }
}

TEST(depth_and_length_have_limits)
{
  static const struct {
    const char *value, *begin, *why;
  } cases[] = {
    {"local t = {} for i = 2, 129 do t = {t} end return t", "[1][1]", "nested too deeply"},
    {"local t = {} t.again = {t} return t", "again[1].again[1]", "nested too deeply"},
    /* A path that is too long loses its beginning, and keeps the reason. */
    {"local k = ('k'):rep(70) local t = print for i = 1, 20 do t = {[k]=t} end return t", "kkkkk",
     ": cannot encode a function"},
    {"local t = {'text'} for i = 1, 100 do t = {t, t} end return t", "[1][",
     "longer than 2048 bytes (the limit is twice --max-line)"},
    {"return ('x'):rep(2048)", "longer than 2048 bytes", ""},
  };
  char text[2 * JSON_MAX_DEPTH + 1] = "";
  memset(text, '[', JSON_MAX_DEPTH);
  memset(text + JSON_MAX_DEPTH, ']', JSON_MAX_DEPTH);
  assert_text("local t = array{} for i = 2, 128 do t = {t} end return t", 0, text);
  struct limits limits = limits_default;
  limits.line_bytes = 1024;
  lua_State *L = new_state(&limits);
  for (size_t i = 0; i < COUNT_OF(cases); i++) {
    struct bytes out = {0};
    struct error e;
    push(L, cases[i].value);
    assert_int_equal(value_encode(L, -1, 0, &out, &e), -1);
    if (strstr(e.text, cases[i].begin) != e.text || strstr(e.text, cases[i].why) == NULL)
      fail_msg("%s: %s", cases[i].value, e.text);
    assert_int_equal(out.length, 0);
    bytes_free(&out);
  }
  state_close(L);
}

TEST(text_can_become_a_string)
{
  lua_State *L = new_state(NULL);
  struct error e;
  push(L, "{1,{a='x'}}");
  assert_int_equal(value_push_text(L, 1, 0, &e), 0);
  assert_string_equal(lua_tostring(L, 2), "[1,{\"a\":\"x\"}]");
  push(L, "{1,print}");
  assert_int_equal(value_push_text(L, 3, 0, &e), -1);
  assert_string_equal(e.text, "[2]: cannot encode a function");
  assert_int_equal(lua_gettop(L), 3);
  state_close(L);
}

struct job {
  struct bytes out;
  struct error e;
  int flags;
  int result;
};

static int encode_protected(lua_State *L)
{
  struct job *job = lua_touserdata(L, 1);
  job->result = value_encode(L, 2, job->flags, &job->out, &job->e);
  return 0;
}

TEST(out_of_memory_anywhere)
{
  long failures = 0;
  lua_State *L = new_state(NULL);
  push(L, "{b={1,{x='a\\nlong string, so that the buffer grows',y=1.5}},a=raw'[1]',"
          "c=splice(),d='a long string, so that the buffer grows once more'}");
  for (int is_done = 0; !is_done; failures++) {
    struct job job = {.flags = failures % 2 == 0 ? 0 : VALUE_SORTED_KEYS};
    lua_pushcfunction(L, encode_protected);
    lua_pushlightuserdata(L, &job);
    lua_pushvalue(L, 1);
    failing_alloc_after(failures / 2);
    int status = lua_pcall(L, 2, 0, 0);
    failing_alloc_off();
    lua_settop(L, 1);
    is_done = status == LUA_OK && job.result == 0;
    if (status == LUA_OK && !is_done) {
      assert_non_null(strstr(job.e.text, "out of memory"));
      assert_int_equal(job.out.length, 0);
    }
    assert_true(status == LUA_OK || job.flags == VALUE_SORTED_KEYS);
    bytes_free(&job.out);
  }
  assert_true(failures >= 4);
  state_close(L);
}

#include "unit.h"

#include "failing_alloc.h"
#include "script/globals.h"
#include "script/pins.h"
#include "script/state_data.h"
#include "script_helpers.h"
#include "temp_file.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char owner;

static int in_coroutine(lua_State *L)
{
  lua_pushboolean(L,
                  state_data(L)->owner == &owner && strcmp(state_data(L)->root, "some/root") == 0);
  return 1;
}

TEST(knows_its_owner_and_root_in_coroutines_too)
{
  char root[] = "some/root";
  struct state_options o = {.root = root, .owner = &owner};
  lua_State *L = make_state(&o);
  memset(root, 'x', sizeof root - 1); /* the state has a copy */
  lua_register(L, "look", in_coroutine);
  assert_run(L, "return tostring(look()) .. tostring(coroutine.wrap(look)())", "truetrue");
  state_close(L);
}

#define ORDER \
  "local t, order = {}, {} for i = 1, 50 do t['key' .. i] = i end " \
  "for k in pairs(t) do order[#order + 1] = k end return table.concat(order)"

TEST(one_hash_seed_gives_one_order_of_pairs)
{
  if (!pins_hold()) {
    state_close(make_state(&(struct state_options){.root = "."}));
    assert_int_equal(pins_hold(), 1);
  }
  char *orders[3];
  for (size_t i = 0; i < 3; i++) {
    struct state_options o = {.root = ".", .hash_seed = i < 2 ? 42 : 43};
    lua_State *L = make_state(&o);
    assert_int_equal(pins_hold(), 1);
    orders[i] = strdup(run(L, ORDER));
    state_close(L);
  }
  assert_string_equal(orders[0], orders[1]);
  assert_string_not_equal(orders[0], orders[2]);
  for (size_t i = 0; i < 3; i++)
    free(orders[i]);
}

TEST(one_random_seed_gives_one_sequence)
{
  static const uint64_t seeds[] = {7, 7, 8, (uint64_t)1 << 32 | 7};
  char *draws[4];
  for (size_t i = 0; i < 4; i++) {
    struct state_options o = {.root = ".", .random_seed = seeds[i]};
    lua_State *L = make_state(&o);
    draws[i] = strdup(run(L, "return math.random(0) .. ' ' .. math.random(0)"));
    state_close(L);
  }
  assert_string_equal(draws[0], draws[1]);
  assert_string_not_equal(draws[0], draws[2]);
  assert_string_not_equal(draws[0], draws[3]);
  for (size_t i = 0; i < 4; i++)
    free(draws[i]);
}

TEST(undeclared_globals_are_errors)
{
  struct state_options o = {.root = "."};
  lua_State *L = make_state(&o);
  assert_run(L, "early = 1 return nothing", "nil");
  globals_guard(L, ".");
  assert_run(L, "of_library = nothing or 1 return of_library", "1");
  globals_guard_file(L, "chunk");
  assert_run(L, "\n\nreturn nothing", "chunk:3: undeclared global 'nothing'");
  assert_run(L, "\nlocal function f()\nlate = 1 end f()",
             "chunk:3: assignment to undeclared global 'late' (write: local late)");
  assert_run(L, "return _G[1.5]", "chunk:1: undeclared global '1.5'");
  assert_run(L, "early = 2 return early", "2");
  assert_run(L, "rawset(_G, 'late', 3) return late", "3");
  state_close(L);
}

/* The error contains the file's name followed by `text`. */
static void assert_load_error(const void *data, size_t length, const char *text)
{
  struct state_options o = {.root = "."};
  struct temp_file file;
  struct error e;
  char expected[128];
  lua_State *L = make_state(&o);
  temp_file_write(&file, data, length);
  assert_int_equal(state_load_file(L, file.path, &e), -1);
  (void)snprintf(expected, sizeof expected, "%s:%s", file.path, text);
  if (strstr(e.text, expected) == NULL)
    fail_msg("expected \"%s\" in: %s", expected, e.text);
  assert_int_equal(lua_gettop(L), 0);
  temp_file_remove(&file);
  state_close(L);
}

TEST(loads_source_and_nothing_else)
{
  struct state_options o = {.root = "."};
  struct temp_file file;
  struct error e;
  lua_State *L = make_state(&o);
  temp_file_script(&file, "#!/usr/bin/env node\nreturn ...");
  assert_int_equal(state_load_file(L, file.path, &e), 0);
  lua_pushinteger(L, 5);
  lua_call(L, 1, 1);
  assert_int_equal(lua_tointeger(L, -1), 5);
  temp_file_remove(&file);
  assert_int_equal(state_load_file(L, file.path, &e), -1);
  assert_non_null(strstr(e.text, file.path));
  lua_settop(L, 0);

  assert_int_equal(luaL_dostring(L, "return string.dump(function() end)"), LUA_OK);
  size_t length;
  const char *data = lua_tolstring(L, -1, &length);
  assert_load_error(data, length, " attempt to load a binary chunk");
  state_close(L);
  assert_load_error("local x\n\nx = = 1\n", 17, "3: unexpected symbol near '='");
  assert_load_error("#!/usr/bin/env node\nx = = 1\n", 28, "2: unexpected symbol");
}

TEST(a_traceback_is_text)
{
  struct state_options o = {.root = "."};
  lua_State *L = make_state(&o);
  lua_register(L, "traceback", state_traceback);
  assert_run_has(L, "return (select(2, xpcall(error, traceback, 'why')))", "why\nstack traceback:");
  assert_run_has(L, "return (select(2, xpcall(error, traceback, {})))",
                 "(error object is a table value)\nstack traceback:");
  assert_run_has(L,
                 "local e = setmetatable({}, {__tostring = function() return 'told' end}) "
                 "return (select(2, xpcall(error, traceback, e)))",
                 "told\nstack traceback:");
  state_close(L);
}

static int raises(lua_State *L)
{
  return luaL_error(L, "this module is broken");
}

static void open_broken(lua_State *L)
{
  (void)raises(L);
}

TEST(an_error_of_open_modules_is_reported)
{
  struct state_options o = {.root = ".", .open_modules = open_broken};
  struct error e;
  assert_null(state_new(&o, &e));
  assert_string_equal(e.text, "this module is broken");
}

TEST(addresses_repeat_in_an_arena)
{
  char first[200] = "";
  for (int i = 0; i < 3; i++) {
    struct state_options o = {.root = ".", .hash_seed = 7, .limits = &limits_default};
    lua_State *L = make_state(&o);
    const char *text = run(L, "return ('%s %s %s %p'):format({}, coroutine.create(print), print, "
                              "function() end)");
    if (state_data(L)->memory.space->base == NULL) {
      state_close(L);
      unit_skip("cannot reserve address space");
    }
    if (i == 0)
      (void)snprintf(first, sizeof first, "%s", text);
    assert_string_equal(text, first);
    free(malloc(12345));
    state_close(L);
  }
}

TEST(out_of_memory_anywhere)
{
  struct limits limits = limits_default;
  int failures = 0;
  lua_State *L = NULL;
  for (long n = 0; L == NULL; n++) {
    struct state_options o = {.root = ".", .is_sandboxed = 1};
    struct error e = {""};
    failing_alloc_after(n);
    L = state_new(&o, &e);
    failing_alloc_off();
    if (L == NULL)
      assert_string_equal(e.text, "out of memory");
  }
  state_close(L);
  L = NULL;
  for (limits.memory_bytes = 1000; L == NULL; limits.memory_bytes += 97, failures++) {
    struct state_options o = {.root = ".", .is_sandboxed = 1, .limits = &limits};
    struct error e = {""};
    L = state_new(&o, &e);
    if (L == NULL)
      assert_non_null(strstr(e.text, "memory"));
  }
  state_close(L);
  assert_true(failures > 100);
}

/* A Lua object that owns memory outside Lua. */
static int free_object(lua_State *L)
{
  state_charge(L, lua_touserdata(L, 1), 0);
  return 0;
}

static int new_object(lua_State *L)
{
  size_t bytes = (size_t)luaL_checkinteger(L, 1);
  size_t *charged = lua_newuserdatauv(L, sizeof *charged, 0);
  *charged = 0;
  lua_createtable(L, 0, 1);
  lua_pushcfunction(L, free_object);
  lua_setfield(L, -2, "__gc");
  lua_setmetatable(L, -2);
  state_charge(L, charged, bytes);
  return 1;
}

TEST(memory_has_a_limit)
{
  static const char limit[] = "over 4194304 bytes of memory (the hard limit, twice --max-memory)";
  struct limits limits = limits_default;
  limits.memory_bytes = 2 << 20;
  lua_State *L = make_state(&(struct state_options){.root = ".", .limits = &limits});
  lua_register(L, "object", new_object);
  for (int i = 0; i < 3; i++) {
    assert_run(L, "local t = {} while true do t[#t + 1] = {} end", limit);
    assert_run(L, "local t = {} while true do t[#t + 1] = object(100000) end", limit);
    assert_run(L, "return select(2, pcall(object, 1 << 23))", "not enough memory");
    /* Garbage does not count. */
    assert_run(L, "for i = 1, 1000 do local _ = ('x'):rep(100000) end return 'done'", "done");
    assert_run(L, "for i = 1, 1000 do local _ = object(1000000) end return 'done'", "done");
  }
  state_close(L);
}

TEST(any_error_has_a_text)
{
  lua_State *L = make_state(&(struct state_options){.root = "."});
  assert_run(L, "error('why', 0)", "why");
  assert_run(L, "error(setmetatable({}, {__tostring = function() return 'told' end}))", "told");
  assert_run(L, "error(setmetatable({}, {__tostring = function() error('no') end}))",
             "(an error whose __tostring raises)");
  assert_run(L, "error()", "nil");
  state_close(L);
}

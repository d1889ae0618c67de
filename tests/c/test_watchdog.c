/* No test depends on processor time. The signal of the watchdog's timer is blocked, and the
 * function second() calls its handler. */
#include "unit.h"

#include "script/watchdog.h"
#include "script_helpers.h"

#include <lauxlib.h>

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum mode { COUNTED, TIMED, MODES };

static const struct limits limits = {.instructions = 1000000, .stuck_s = 10};

static int second(lua_State *L)
{
  struct sigaction action;
  (void)L;
  assert_int_equal(sigaction(SIGVTALRM, NULL, &action), 0);
  action.sa_handler(SIGVTALRM);
  return 0;
}

static lua_State *open_state(enum mode mode)
{
  sigset_t ticks;
  (void)sigemptyset(&ticks);
  (void)sigaddset(&ticks, SIGVTALRM);
  assert_int_equal(pthread_sigmask(SIG_BLOCK, &ticks, NULL), 0);
  lua_State *L = make_state(&(struct state_options){.root = "."});
  lua_register(L, "second", second);
  if (mode == COUNTED)
    watchdog_count(L);
  return L;
}

/* Runs a chunk. Returns why the watchdog ended it, or NULL. */
static const char *watch(lua_State *L, const char *chunk, int *status)
{
  assert_null(watchdog_running());
  assert_int_equal(luaL_loadbuffer(L, chunk, strlen(chunk), "=code"), LUA_OK);
  watchdog_begin(L, &limits);
  assert_ptr_equal(watchdog_running(), L);
  *status = lua_pcall(L, 0, 0, 0);
  const char *why = watchdog_end();
  assert_null(watchdog_running());
  lua_settop(L, 0);
  return why;
}

TEST(an_endless_loop_is_ended)
{
  static const char why[] = "code:2: over 1000000 instructions without an end: an endless loop? "
                            "(the limit is set by --max-instructions)";
  static const struct {
    const char *code;
    enum mode first; /* TIMED: only counting ends a loop in a coroutine */
  } cases[] = {
    {"second() second()\nwhile true do end", COUNTED},
    {"second() second()\nlocal function f() return f() end f()", COUNTED},
    {"second() second()\nrepeat until pcall(function() while true do end end) and false", COUNTED},
    {"second() second()\nwhile true do pcall(error) end", COUNTED},
    {"\nlocal f = coroutine.wrap(function() pcall(function() while true do end end) end) "
     "while true do pcall(f) end",
     TIMED},
    {"\nlocal co = coroutine.create(function() while true do coroutine.yield() end end) "
     "while true do coroutine.resume(co) end",
     TIMED},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++)
    for (enum mode mode = COUNTED; mode < MODES; mode++) {
      if (cases[i].first == TIMED && mode == TIMED)
        continue;
      int status;
      lua_State *L = open_state(mode);
      const char *text = watch(L, cases[i].code, &status);
      assert_non_null(text);
      assert_string_equal(text, why);
      assert_int_equal(status, LUA_ERRRUN);
      /* The state still works. */
      for (int k = 0; k < 20; k++) {
        assert_null(watch(L, "local x = 0 for i = 1, 1e5 do x = x + i end", &status));
        assert_int_equal(status, LUA_OK);
      }
      state_close(L);
    }
}

TEST(only_close_handlers_run_after_the_limit)
{
  static const char start[] =
    "closed = 0 function spin() while true do end end "
    "function guard(fn) return setmetatable({}, {__close = fn}) end "
    "function note() pcall(error) for i = 1, 5000 do end closed = closed + 1 end "
    "second() second() local _ <close> = guard(note) ";
  static const struct {
    const char *code;
    lua_Integer closed;
  } cases[] = {
    {"spin()", 1},
    {"pcall(function() local _ <close> = guard(note) spin() end) closed = 100", 2},
    {"local _ <close> = guard(spin) local _ <close> = guard(note) spin()", 2},
    {"local _ <close> = guard(function() while true do pcall(spin) end end) spin()", 1},
    {"local _ <close> = guard(function() coroutine.wrap(spin)() end) spin()", 1},
    {"coroutine.wrap(function() local _ <close> = guard(note) spin() end)()", 2},
    {"coroutine.resume(coroutine.create(spin)) closed = 100", 1},
    {"local function again() local _ <close> = guard(again) spin() end again()", 0},
  };
  for (size_t i = 0; i < COUNT_OF(cases); i++)
    for (enum mode mode = COUNTED; mode < MODES; mode++) {
      int status;
      char code[512];
      lua_State *L = open_state(mode);
      (void)snprintf(code, sizeof code, "%s%s", start, cases[i].code);
      assert_non_null(watch(L, code, &status));
      assert_int_equal(status, LUA_ERRRUN);
      lua_getglobal(L, "closed");
      assert_int_equal(lua_tointeger(L, -1), cases[i].closed);
      state_close(L);
    }
}

TEST(code_ends_at_the_same_instruction)
{
  static const char *const loops[] = {
    "while true do rounds = rounds + 1 end",
    "local f = coroutine.wrap(function() while true do rounds = rounds + 1 coroutine.yield() end "
    "end) while true do f() end",
  };
  for (size_t i = 0; i < COUNT_OF(loops); i++) {
    lua_Integer rounds[2];
    for (size_t k = 0; k < 2; k++) {
      int status;
      lua_State *L = open_state(COUNTED);
      lua_pushinteger(L, 0);
      lua_setglobal(L, "rounds");
      assert_non_null(watch(L, loops[i], &status));
      lua_getglobal(L, "rounds");
      rounds[k] = lua_tointeger(L, -1);
      state_close(L);
    }
    assert_in_range(rounds[0], 10000, 1000000);
    assert_int_equal(rounds[0], rounds[1]);
  }
}

TEST(short_code_is_not_counted_in_a_process)
{
  int status;
  lua_State *L = open_state(TIMED);
  assert_null(watch(L, "second() for i = 1, 3e6 do end", &status));
  assert_int_equal(status, LUA_OK);
  assert_null(lua_gethook(L));
  state_close(L);
}

/* Slow instructions, so that the limit of time comes first. */
TEST(few_long_instructions_are_ended)
{
  for (enum mode mode = COUNTED; mode < MODES; mode++) {
    int status;
    lua_State *L = open_state(mode);
    const char *why =
      watch(L, "\nwhile true do second() for i = 1, 2000 do local _ = i end end", &status);
    assert_string_equal(why, "code:2: over 10 s of processor time without an end (the limit is set "
                             "by --max-stuck)");
    assert_int_equal(status, LUA_ERRRUN);
    state_close(L);
  }
}

/* A C function that never returns. */
static int hang(lua_State *L)
{
  while (second(L) == 0) {
  }
  return 0;
}

TEST(a_process_that_is_stuck_says_where_and_ends)
{
  for (enum mode mode = COUNTED; mode < MODES; mode++) {
    int ends[2], status;
    char text[512] = "";
    assert_int_equal(pipe(ends), 0);
    pid_t pid = fork();
    if (pid == 0) {
      lua_State *L = open_state(mode);
      lua_register(L, "hang", hang);
      (void)dup2(ends[1], STDERR_FILENO);
      (void)watch(L, "\n\nhang()", &status);
      _exit(0);
    }
    assert_int_equal(close(ends[1]), 0);
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFEXITED(status));
    assert_int_equal(WEXITSTATUS(status), 1);
    assert_true(read(ends[0], text, sizeof text - 1) > 0);
    assert_string_equal(
      text, "hearsay: code:3: a call has not come back after 10 s of processor time, "
            "and cannot be ended: the process ends (the limit is set by --max-stuck)\n");
    assert_int_equal(close(ends[0]), 0);
  }
}

#ifdef __linux__ /* elsewhere the process has one timer, which stays */

static void *run_thread(void *timers)
{
  int status;
  lua_State *L = open_state(TIMED);
  assert_null(watch(L, "return", &status));
  *(int *)timers = count_timers();
  watchdog_stop();
  watchdog_stop(); /* may be repeated */
  state_close(L);
  return NULL;
}

TEST(a_thread_leaves_no_timer_behind)
{
  int before = count_timers(), during = 0;
  if (before < 0)
    unit_skip("needs /proc/self/timers");
  for (int i = 0; i < 5; i++) {
    pthread_t thread;
    assert_int_equal(pthread_create(&thread, NULL, run_thread, &during), 0);
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_int_equal(during, before + 1);
  }
  assert_int_equal(count_timers(), before);
}

#endif

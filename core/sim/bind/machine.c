/* hearsay.machine: file changes and threads, for the bench. It also has all of hearsay.terminal. */
#include "base/stamp.h"
#include "base/system.h"
#include "node/inspect/contents.h"
#include "node/tasks/task_errors.h"
#include "script/chunks.h"
#include "script/slips.h"
#include "sim/bind/modules.h"
#include "sim/interrupt.h"
#include "sim/observers/memory_watch.h"
#include "sim/sweep.h"
#include "wire/json_write.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/*** Sets a variable of the environment, for the programs that start later. No other thread may run.
 * @tparam string name
 * @tparam ?string value nil removes it */
static int set_variable(lua_State *L)
{
  const char *name = luaL_checkstring(L, 1), *value = luaL_optstring(L, 2, nullptr);
  if ((value != nullptr ? setenv(name, value, 1) : unsetenv(name)) != 0)
    return luaL_error(L, "cannot set %s", name);
  return 0;
}

/*** A number that changes when a file is written, replaced or removed.
 * @tparam string path
 * @treturn integer; 0 when there is no such file */
static int stamp(lua_State *L)
{
  struct stat s;
  lua_pushinteger(L, stat(luaL_checkstring(L, 1), &s) == 0 ? stamp_of_content(&s) : 0);
  return 1;
}

/*** Waits.
 * @tparam number seconds of this machine's time
 * @treturn boolean false when an interrupt (^C) has come, which ends the wait */
static int pass_time(lua_State *L)
{
  int64_t us = bind_check_duration_us(L, 1);
  struct timespec left = {us / 1000000, us % 1000000 * 1000};
  if (us > 0 && !interrupt_came())
    (void)nanosleep(&left, nullptr); /* a signal ends it */
  lua_pushboolean(L, !interrupt_came());
  return 1;
}

/*** Takes back a ^C, for a prompt.
 * @treturn boolean false if SIGTERM has come, which stays */
static int forget_interrupt(lua_State *L)
{
  lua_pushboolean(L, interrupt_forget() == 0);
  return 1;
}

/*** The time of a clock that never goes back, and that all threads share.
 * @treturn number seconds */
static int now(lua_State *L)
{
  lua_pushnumber(L, (lua_Number)system_clock_us(CLOCK_MONOTONIC) * 1e-6);
  return 1;
}

/*** Interrupts the runs of this thread from some time on, as ^C does for all threads.
 * @tparam[opt] number time by machine.now; nil takes that back */
static int deadline(lua_State *L)
{
  interrupt_at(lua_isnoneornil(L, 1) ? 0 : bind_check_duration_us(L, 1));
  return 0;
}

/*** Lets the worlds of this thread share their compiled scripts, as those of a sweep do. For many
 * short runs of a script that does not change. No world may be open.
 * @tparam boolean is_on */
static int keep_code(lua_State *L)
{
  struct state_data *d = state_data(L);
  chunks_free(d->own_chunks);
  d->own_chunks = nullptr;
  d->chunks = lua_toboolean(L, 1) ? &d->own_chunks : nullptr;
  return 0;
}

static lua_Integer field(lua_State *L, const char *name, lua_Integer least)
{
  lua_getfield(L, 1, name);
  lua_Integer value = luaL_checkinteger(L, -1);
  if (value < least)
    luaL_error(L, "%s: expected at least %d", name, (int)least);
  lua_pop(L, 1);
  return value;
}

/*** Runs a module for the numbers first .. first + count - 1.
 * @tparam table options
 *   - module: name of a module that is a function; it is given `argument` and returns a function
 *     from a number to a string, which each thread calls
 *   - argument: string
 *   - first, count, threads: integers
 *   - is_eager: `take` gets the strings as they come, and nothing five times a second meanwhile
 *   - drains: after an interrupt, `take` still gets the strings of the calls that have begun
 * @tparam function take gets each number and its string, in order, and returns true to end the
 *   sweep. The sweep raises any error of the module or of `take` */
static int sweep(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  luaL_checktype(L, 2, LUA_TFUNCTION);
  lua_settop(L, 2);
  struct sweep s = {.root = state_data(L)->root, .open_modules = state_data(L)->open_modules};
  s.first = (uint64_t)field(L, "first", 0);
  s.count = (uint64_t)field(L, "count", 0);
  const lua_Integer threads = field(L, "threads", 1);
  luaL_argcheck(L, threads <= 4096, 1, "threads: expected at most 4096");
  s.threads = (int)threads;
  lua_getfield(L, 1, "is_eager");
  s.is_eager = lua_toboolean(L, -1);
  lua_pop(L, 1);
  lua_getfield(L, 1, "drains");
  s.drains = lua_toboolean(L, -1);
  lua_pop(L, 1);
  lua_getfield(L, 1, "module"); // options take module
  s.module = luaL_checkstring(L, -1);
  lua_getfield(L, 1, "argument"); // options take module argument
  s.argument = bind_check_slice(L, -1);
  luaL_checkstack(L, 8, nullptr);
  lua_pushvalue(L, 2);
  return sweep_run(&s, L) == 0 ? 0 : lua_error(L);
}

/*** How many processors this program may use. */
static int processors(lua_State *L)
{
  lua_pushinteger(L, system_processors());
  return 1;
}

/*** Ends the program with status 255 when it has grown past a size. Only on Linux.
 * @tparam integer bytes of resident memory
 * @tparam string last_words for standard error */
static int watch_memory(lua_State *L)
{
  const lua_Integer bytes = luaL_checkinteger(L, 1);
  luaL_argcheck(L, bytes >= 1 << 24, 1, "expected at least 16 MiB");
  memory_watch((uint64_t)bytes, bind_check_slice(L, 2));
  return 0;
}

/*** For a message handler of xpcall: explains an error that comes from a slip, such as a dot in
 * place of a colon.
 * @param err
 * @return the explained error, or the same one */
static int explain(lua_State *L)
{
  lua_settop(L, 1);
  return slips_explain(L);
}

/*** Reads an error as a node reads the error of a handler. A table without a code is shown as in a
 * node's log.
 * @param err
 * @treturn integer its code
 * @treturn string its text, as a JSON string in which invalid UTF-8 is repaired
 * @treturn boolean whether the error has a code of its own */
static int read_error(lua_State *L)
{
  struct slice text;
  struct bytes json = {};
  lua_settop(L, 1);
  const int is_answer = task_is_answer(L, 1);
  if (!is_answer)
    (void)contents_replace(L, 1);
  lua_pushinteger(L, task_read_error(L, LUA_OK, &text));
  const int result = json_write_any_string(&json, text);
  if (result == 0)
    lua_pushlstring(L, json.data, json.length);
  bytes_free(&json);
  lua_pushboolean(L, is_answer);
  return result == 0 ? 3 : luaL_error(L, "out of memory");
}

int bind_machine(lua_State *L)
{
  static const luaL_Reg functions[] = {{"deadline", deadline},
                                       {"explain", explain},
                                       {"forget_interrupt", forget_interrupt},
                                       {"keep_code", keep_code},
                                       {"now", now},
                                       {"processors", processors},
                                       {"read_error", read_error},
                                       {"setenv", set_variable},
                                       {"stamp", stamp},
                                       {"sweep", sweep},
                                       {"wait", pass_time},
                                       {"watch_memory", watch_memory},
                                       {nullptr, nullptr}};
  bind_terminal(L);
  luaL_setfuncs(L, functions, 0);
  return 1;
}

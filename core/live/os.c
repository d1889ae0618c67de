/*** The functions of the operating system that a host needs: signals, names and its log.
 * @module live.os */
#include "base/system.h"
#include "bind/bind.h"
#include "live/live.h"
#include "live/unblock.h"

#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/utsname.h>
#include <unistd.h>

static _Atomic bool has_term, has_int, has_usr1, has_hup;

static void take_note(int number)
{
  if (number == SIGTERM)
    has_term = true;
  else if (number == SIGINT)
    has_int = true;
  else if (number == SIGHUP)
    has_hup = true;
  else
    has_usr1 = true;
}

static void catch_signal(int number)
{
  struct sigaction action = {.sa_handler = take_note, .sa_flags = SA_RESTART};
  (void)sigemptyset(&action.sa_mask);
  (void)sigaction(number, &action, nullptr);
}

void os_catch_usr1(void)
{
  catch_signal(SIGUSR1);
}

/*** From now on SIGTERM, SIGINT and SIGHUP interrupt nothing, and only `signals` reports them.
 * Under nohup, SIGHUP stays ignored. */
static int catch_signals(lua_State *L)
{
  struct sigaction inherited;
  (void)L;
  if (sigaction(SIGHUP, nullptr, &inherited) == 0 && inherited.sa_handler != SIG_IGN)
    catch_signal(SIGHUP);
  catch_signal(SIGTERM);
  catch_signal(SIGINT);
  return 0;
}

/*** The signals that have come since the last call.
 * @treturn boolean SIGTERM
 * @treturn boolean SIGINT
 * @treturn boolean SIGUSR1
 * @treturn boolean SIGHUP */
static int signals(lua_State *L)
{
  lua_pushboolean(L, atomic_exchange(&has_term, 0));
  lua_pushboolean(L, atomic_exchange(&has_int, 0));
  lua_pushboolean(L, atomic_exchange(&has_usr1, 0));
  lua_pushboolean(L, atomic_exchange(&has_hup, 0));
  return 4;
}

/*** Names this process.
 * @treturn string the name of the machine
 * @treturn integer the process id */
static int whoami(lua_State *L)
{
  struct utsname names;
  lua_pushstring(L, uname(&names) >= 0 ? names.nodename : "unknown");
  lua_pushinteger(L, getpid());
  return 2;
}

/*** Writes to standard error, for as long as its reader keeps up. Other processes share that file,
 * so it stays in blocking mode.
 * @tparam string text
 * @tparam number seconds the longest wait for room
 * @treturn integer the bytes that were written */
static int write_log(lua_State *L)
{
  const struct slice text = bind_check_slice(L, 1);
  const int64_t patience_us = bind_check_duration_us(L, 2);
  struct pollfd log = {.fd = STDERR_FILENO, .events = POLLOUT};
  size_t done = 0;
  while (done < text.length && system_poll(&log, 1, patience_us) > 0) {
    const size_t rest = text.length - done;
    /* The deadline interrupts the write if another writer fills the pipe first. */
    unblock_at(system_clock_us(CLOCK_MONOTONIC) + patience_us, -1);
    const ssize_t count = write(log.fd, text.data + done, rest < PIPE_BUF ? rest : PIPE_BUF);
    unblock_never();
    if (count <= 0)
      break;
    done += (size_t)count;
  }
  lua_pushinteger(L, (lua_Integer)done);
  return 1;
}

void bind_os(lua_State *L)
{
  static const luaL_Reg functions[] = {{"catch_signals", catch_signals},
                                       {"signals", signals},
                                       {"whoami", whoami},
                                       {"write_log", write_log},
                                       {nullptr, nullptr}};
  luaL_setfuncs(L, functions, 0);
}

/* The timer signals the thread whose processor time it measures. So the handler sees that thread's
 * variables and a stopped Lua state. Lua allows lua_sethook in a signal handler. */
#include "script/watchdog.h"

#include "base/system.h"
#include "script/chunks.h"
#include "script/coverage.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

/* Instructions between two calls of the hook. A prime, so that samples move through a loop. */
enum { STEP = 997 };

/* Instructions that the library may run in one slice, for each byte of the node's memory. */
enum { ALLOWANCE = 8 };

static _Thread_local struct {
  lua_State *volatile running;
  volatile sig_atomic_t seconds; /* of processor time since the code began */
  volatile sig_atomic_t silent;  /* seconds since the last call of the hook */
  volatile sig_atomic_t has_hook;
  int is_counted;        /* the hook is always on */
  uint64_t instructions; /* of this slice, that count towards the limit */
  uint64_t exempt;       /* its other instructions */
  size_t peak_bytes;     /* of memory in this slice */
  int is_bulk;           /* the script's code has the allowance too */
  const struct limits *limits;
  char error[LUA_IDSIZE + 128]; /* why the watchdog stops the code, or empty */
  int has_timer;
  void (*volatile interjected)(lua_State *L);
} watch;

/* The innermost line of Lua. Changes nothing in the state. */
static lua_Debug find_line(lua_State *L)
{
  lua_Debug at = {.source = "?", .short_src = "?", .currentline = -1};
  for (int level = 0; at.currentline < 0 && lua_getstack(L, level, &at); level++)
    (void)lua_getinfo(L, "Sl", &at);
  return at;
}

static void count(lua_State *L, lua_Debug *event);

static void call_interjected(lua_State *L)
{
  void (*const fn)(lua_State *) = watch.interjected;
  lua_State *const running = watch.running;
  if (fn == NULL)
    return;
  watch.interjected = NULL;
  watch.running = NULL;
  fn(L);
  watch.running = running;
}

/* For code that had no hook. */
static void call_and_unhook(lua_State *L, lua_Debug *event)
{
  (void)event;
  lua_sethook(L, NULL, 0, 0);
  call_interjected(L);
}

void watchdog_interject(void (*fn)(lua_State *L))
{
  lua_State *L = watch.running;
  watch.interjected = fn;
  if (fn != NULL && L != NULL && lua_gethook(L) == NULL)
    lua_sethook(L, call_and_unhook, LUA_MASKCOUNT, 1);
}

/* Whether the allowance covers the running code. Short calls skip the look. */
static int is_exempt(lua_State *L)
{
  if (watch.instructions < watch.limits->instructions / 16)
    return 0;
  if (watch.peak_bytes < state_data(L)->memory.used_bytes)
    watch.peak_bytes = state_data(L)->memory.used_bytes;
  const lua_Debug at = find_line(L);
  return watch.exempt < (uint64_t)watch.peak_bytes * ALLOWANCE &&
         (watch.is_bulk || chunks_is_library(&at));
}

/* Counts instructions, and raises at a limit. */
static void check(lua_State *L, int instructions)
{
  watch.silent = 0;
  if (watch.running == NULL)
    return;
  if (is_exempt(L))
    watch.exempt += (uint64_t)instructions;
  else
    watch.instructions += (uint64_t)instructions;
  int is_late = !watch.is_counted && (uint64_t)watch.seconds > watch.limits->stuck_s;
  if (watch.instructions < watch.limits->instructions && !is_late)
    return;
  lua_Debug at = find_line(L);
  if (watch.error[0] == '\0')
    (void)snprintf(
      watch.error, sizeof watch.error, "%s:%d: over %llu %s", at.short_src, at.currentline,
      (unsigned long long)(is_late ? watch.limits->stuck_s : watch.limits->instructions),
      is_late ? "s of processor time without an end (the limit is set by --max-stuck)"
              : "instructions without an end: an endless loop? (the limit is set by "
                "--max-instructions)");
  lua_sethook(L, count, LUA_MASKCOUNT, 1); /* raise again right after any pcall */
  lua_pushstring(L, watch.error);
  (void)lua_error(L);
}

static void count(lua_State *L, lua_Debug *event)
{
  if (event->event == LUA_HOOKLINE) {
    coverage_count(L, event);
    return;
  }
  if (state_data(L)->sample != NULL)
    state_data(L)->sample(L, lua_gethookcount(L));
  call_interjected(L);
  check(L, STEP);
  if (lua_gethookcount(L) != STEP)
    watchdog_count(L);
}

void watchdog_check(lua_State *L, int instructions)
{
  call_interjected(L);
  if (watch.seconds >= 2)
    check(L, instructions);
}

void watchdog_count(lua_State *L)
{
  lua_sethook(L, count, LUA_MASKCOUNT | (state_data(L)->coverage != NULL ? LUA_MASKLINE : 0), STEP);
}

/* Ends the process, which is stuck in a C function. Must not allocate: it may be inside malloc. */
static void give_up(lua_State *L)
{
  char text[LUA_IDSIZE + 160];
  lua_Debug at = find_line(L);
  int length =
    snprintf(text, sizeof text,
             "hearsay: %s:%d: a call has not come back after %d s of processor time, and cannot be "
             "ended: the process ends (the limit is set by --max-stuck)\n",
             at.short_src, at.currentline, (int)watch.limits->stuck_s);
  (void)!write(STDERR_FILENO, text, (size_t)length);
  _exit(1);
}

static void look(int signal)
{
  (void)signal;
  lua_State *L = watch.running;
  if (L == NULL)
    return;
  watch.seconds++;
  if ((uint64_t)++watch.silent > watch.limits->stuck_s)
    give_up(L);
  const lua_Hook hook = lua_gethook(L); /* another one may stay while it calls watchdog_check */
  if (watch.seconds < 2 || hook == count || (hook != NULL && watch.silent < 3))
    return;
  watch.has_hook = 1;
  watchdog_count(L);
}

static void start_timer(void)
{
  struct sigaction action = {.sa_handler = look, .sa_flags = SA_RESTART};
  (void)sigaction(SIGVTALRM, &action, NULL);
  system_start_ticks();
  watch.has_timer = 1;
}

void watchdog_stop(void)
{
  if (watch.has_timer)
    system_stop_ticks();
  watch.has_timer = 0;
}

void watchdog_next_slice(int is_bulk)
{
  if (watch.error[0] != '\0')
    return;
  watch.seconds = watch.silent = 0;
  watch.instructions = watch.exempt = 0;
  watch.peak_bytes = 0;
  watch.is_bulk = is_bulk;
}

void watchdog_begin(lua_State *L, const struct limits *limits)
{
  if (!watch.has_timer)
    start_timer();
  watch.is_counted = lua_gethook(L) == count;
  watch.has_hook = watch.is_counted;
  watch.limits = limits;
  watch.error[0] = '\0';
  watchdog_next_slice(0);
  watch.running = L;
}

const char *watchdog_end(void)
{
  lua_State *L = watch.running;
  watch.running = NULL;
  if (watch.has_hook && !watch.is_counted && lua_gethook(L) == count)
    lua_sethook(L, NULL, 0, 0);
  return watch.error[0] == '\0' ? NULL : watch.error;
}

lua_State *watchdog_running(void)
{
  return watch.running;
}

/* The timer signals the thread whose processor time it measures. So the handler sees that thread's
 * variables and a stopped Lua state. Lua allows lua_sethook in a signal handler. */
#include "script/watchdog.h"

#include "base/system.h"
#include "script/chunks.h"
#include "script/coverage.h"
#include "script/frames.h"
#include "script/wrap.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

/* Instructions between two calls of the hook. A prime, so that samples move through a loop. */
enum { STEP = 997 };

/* Instructions that the library may run in one slice, for each byte of the node's memory. */
enum { ALLOWANCE = 8 };

/* The reserve for __close handlers. An endless one leaves instructions for the others. */
enum { RESERVE_BYTES = 64 << 10, RESERVE_FOR_ONE = 100000, RESERVE_FOR_ALL = 1000000 };

struct slice_counts {
  uint64_t instructions; /* that count towards the limit */
  uint64_t exempt;       /* the other instructions */
  uint64_t streak;       /* instructions since the script's own code was last seen */
  uint64_t earned;       /* exempt only since a loop of the script has added memory */
  int has_warned;
  size_t peak_bytes;
  int is_bulk; /* the script's code has the allowance too */
};

/* From an error at a limit, until the code has ended or has caught a lack of memory. */
struct unwinding {
  int is_on;
  lua_Hook hook; /* that the call had before */
  int mask, step;
  lua_State *closing; /* the coroutine whose __close handler runs, or NULL */
  int depth;          /* of that handler in its stack */
  int spent_by_one, spent_by_all;
};

static thread_local struct {
  lua_State *volatile running;
  volatile sig_atomic_t seconds; /* of processor time since the code began */
  volatile sig_atomic_t silent;  /* seconds since the last call of the hook */
  volatile sig_atomic_t
    is_clean; /* nothing was counted, hooked or noted, so a call resets little */
  volatile sig_atomic_t has_hook; /* the timer has set it */
  size_t start_bytes;             /* of memory, when the slice began */
  struct slice_counts slice;
  struct unwinding unwinding;
  const struct limits *limits;
  char error[LUA_IDSIZE + 128]; /* why the watchdog stops the code, or empty */
  int shortages;                /* allocations of this call that have failed for good */
  int is_uncaught;              /* no pcall has caught the last of them */
  char short_at[LUA_IDSIZE + 16];
  int has_timer;
  void (*volatile interjected)(lua_State *L);
} watch;

static void unwind(lua_State *L, lua_Debug *event);
static void count(lua_State *L, lua_Debug *event);

static void call_interjected(lua_State *L)
{
  void (*const fn)(lua_State *) = watch.interjected;
  lua_State *const running = watch.running;
  if (fn == nullptr)
    return;
  watch.interjected = nullptr;
  watch.running = nullptr;
  fn(L);
  watch.running = running;
}

/* For code that had no hook. */
static void call_and_unhook(lua_State *L, lua_Debug *event)
{
  (void)event;
  lua_sethook(L, nullptr, 0, 0);
  call_interjected(L);
}

void watchdog_interject(void (*fn)(lua_State *L))
{
  lua_State *L = watch.running;
  watch.interjected = fn;
  if (fn != nullptr && L != nullptr && lua_gethook(L) == nullptr)
    lua_sethook(L, call_and_unhook, LUA_MASKCOUNT, 1);
}

/* --- unwinding ------------------------------------------------------------------------ */

static void follow_unwinding(lua_State *L)
{
  lua_sethook(L, unwind, LUA_MASKCALL | LUA_MASKCOUNT, 1);
}

static void begin_unwinding(void)
{
  lua_State *L = watch.running;
  watch.is_clean = 0;
  if (!watch.unwinding.is_on)
    watch.unwinding = (struct unwinding){
      .is_on = 1, .hook = lua_gethook(L), .mask = lua_gethookmask(L), .step = lua_gethookcount(L)};
  state_data(L)->memory.reserve_bytes = RESERVE_BYTES;
  follow_unwinding(L);
}

static void end_unwinding(lua_State *L)
{
  state_data(L)->memory.reserve_bytes = 0;
  if (lua_gethook(L) == unwind)
    lua_sethook(L, watch.unwinding.hook, watch.unwinding.mask, watch.unwinding.step);
  watch.unwinding = (struct unwinding){};
}

/* Takes instructions from the reserve. Returns 0 if the running code may not have them. */
static int spend_reserve(int instructions)
{
  struct unwinding *u = &watch.unwinding;
  if (u->closing == nullptr || u->spent_by_one >= RESERVE_FOR_ONE ||
      u->spent_by_all >= RESERVE_FOR_ALL)
    return 0;
  u->spent_by_one += instructions;
  u->spent_by_all += instructions;
  return 1;
}

/* --- a lack of memory ------------------------------------------------------------------ */

/* From Lua 5.4.5 on, a stack cannot be read while Lua resizes it. A request is certainly for
 * something else if it makes a new block, or one that is larger than any stack. A slot has a value
 * and a tag, and Lua adds a few hundred slots to report an overflow. */
static int is_stack_readable(struct arena_request r)
{
  const size_t max_stack_bytes = (size_t)(LUAI_MAXSTACK + 1000) * 2 * sizeof(lua_Number);
  return LUA_VERSION_RELEASE_NUM < 50405 || r.old_bytes == 0 || r.new_bytes > max_stack_bytes;
}

/* Lua has found the memory in its garbage, so no error follows. */
static void cancel_shortage(lua_State *L)
{
  if (watch.shortages == 0)
    return;
  watch.shortages--;
  if (!watch.unwinding.is_on || watch.unwinding.closing != nullptr || watch.error[0] != '\0')
    return;
  watch.is_uncaught = 0;
  state_data(L)->memory.reserve_bytes = 0;
  if (watch.unwinding.hook == nullptr) /* else `unwind` must make up for the count that was reset */
    end_unwinding(L);
}

/* A loop that was warned has filled the memory. For the last bytes, Lua would collect its garbage
 * hundreds of times. */
static void end_loop_if_full(const struct arena *memory)
{
  if (watch.slice.has_warned && memory->used_bytes > memory->most_bytes - memory->most_bytes / 32)
    watch.slice.instructions = watch.limits->instructions;
}

/* Lua calls no message handler for a memory error, so this is the only time to find its line. */
static void note_shortage(struct arena *memory, struct arena_request request)
{
  lua_State *L = watch.running;
  if (L == nullptr || memory != &state_data(L)->memory)
    return;
  if (request.is_met) {
    cancel_shortage(L);
    end_loop_if_full(memory);
    return;
  }
  watch.is_uncaught = 1;
  watch.shortages += !request.is_retry || watch.shortages == 0;
  if (watch.unwinding.closing == nullptr && is_stack_readable(request)) {
    const lua_Debug at = frames_script_line(L);
    if (at.currentline >= 0)
      (void)snprintf(watch.short_at, sizeof watch.short_at, "%s:%d: ", at.short_src,
                     at.currentline);
  } else if (watch.unwinding.closing == nullptr) {
    watch.short_at[0] = '\0'; /* the line of an earlier shortage would mislead */
  }
  begin_unwinding();
}

const char *watchdog_shortage(void)
{
  return watch.shortages > 0 ? watch.short_at : nullptr;
}

int watchdog_is_shortage_uncaught(void)
{
  return watch.is_uncaught && watch.shortages > 0;
}

void watchdog_note_shortage(void)
{
  watch.shortages++;
  watch.is_clean = 0;
}

void watchdog_note_error(void)
{
  if (watch.running != nullptr && watch.shortages > 0)
    begin_unwinding();
}

static int raise_error(lua_State *L)
{
  watchdog_note_error();
  return wrap_call_original(L);
}

void watchdog_open(lua_State *L)
{
  state_data(L)->memory.on_shortage = note_shortage;
  wrap_function(L, "_G", "error", raise_error);
}

/* --- counting ------------------------------------------------------------------------- */

/* Whether the allowance covers the running code. Short slices skip the look. */
static int is_exempt(lua_State *L, int instructions)
{
  struct slice_counts *s = &watch.slice;
  const uint64_t many = watch.limits->instructions / 16;
  if (s->instructions < many)
    return 0;
  const lua_Debug at = frames_line(L);
  if (!s->is_bulk && !chunks_is_library(&at)) {
    s->streak = 0;
    return 0;
  }
  s->streak += (uint64_t)instructions;
  if (s->peak_bytes < state_data(L)->memory.used_bytes)
    s->peak_bytes = state_data(L)->memory.used_bytes;
  const int is_long_call = s->is_bulk || s->streak > 2 * many;
  if (s->exempt >= (uint64_t)s->peak_bytes * ALLOWANCE)
    return 0;
  if (!is_long_call && s->exempt >= (uint64_t)watch.start_bytes * ALLOWANCE)
    s->earned += (uint64_t)instructions;
  return 1;
}

static void warn_of_growing_loop(lua_State *L)
{
  const struct state_data *d = state_data(L);
  const lua_Debug at = frames_script_line(L);
  char text[LUA_IDSIZE + 192];
  (void)snprintf(text, sizeof text,
                 "%s:%d: over %llu instructions, and memory keeps growing: an endless loop? If "
                 "not, call node.sleep(0) in it now and then",
                 at.short_src, at.currentline, (unsigned long long)watch.limits->instructions);
  watch.slice.has_warned = 1;
  if (d->warn != nullptr)
    d->warn(d->owner, text);
}

/* Counts instructions. Returns 0 at a limit, with watch.error filled. */
static int spend(lua_State *L, int instructions)
{
  if (is_exempt(L, instructions))
    watch.slice.exempt += (uint64_t)instructions;
  else
    watch.slice.instructions += (uint64_t)instructions;
  int is_late = (uint64_t)watch.seconds > watch.limits->stuck_s;
  if (watch.slice.instructions < watch.limits->instructions && !is_late) {
    if (watch.slice.instructions + watch.slice.earned >= watch.limits->instructions &&
        !watch.slice.has_warned)
      warn_of_growing_loop(L);
    return 1;
  }
  lua_Debug at = frames_script_line(L);
  (void)snprintf(watch.error, sizeof watch.error, "%s:%d: over %llu %s", at.short_src,
                 at.currentline,
                 (unsigned long long)(is_late ? watch.limits->stuck_s : watch.limits->instructions),
                 is_late ? "s of processor time without an end (the limit is set by --max-stuck)"
                         : "instructions without an end: an endless loop? (the limit is set by "
                           "--max-instructions)");
  return 0;
}

/* Counts instructions, and raises at a limit. */
static void check(lua_State *L, int instructions)
{
  watch.silent = watch.is_clean = 0;
  if (watch.running == nullptr ||
      (watch.error[0] == '\0' ? spend(L, instructions) : spend_reserve(instructions)))
    return;
  begin_unwinding();
  follow_unwinding(L); /* raise again right after any pcall */
  lua_pushstring(L, watch.error);
  (void)lua_error(L);
}

/* The hook after an error. A function that is called before any instruction has run is a __close
 * handler. An instruction outside such a function shows that a pcall has caught the error. */
static void unwind(lua_State *L, lua_Debug *event)
{
  struct unwinding *u = &watch.unwinding;
  const int is_stopping = watch.error[0] != '\0', is_call = event->event == LUA_HOOKCALL;
  if (!u->is_on || (!is_stopping && L != watch.running)) { /* a coroutine has kept this hook */
    watchdog_count(L);
    return;
  }
  if (u->closing == L ? !frames_at_least(L, u->depth + is_call) : L == watch.running)
    u->closing = nullptr;
  if (is_call && u->closing == nullptr) {
    u->closing = L;
    u->depth = frames_count(L);
    u->spent_by_one = 0;
  }
  if (event->event != LUA_HOOKCOUNT)
    return;
  if (is_stopping) {
    check(L, 1);
  } else if (u->closing == nullptr) {
    watch.is_uncaught = 0;
    end_unwinding(L);
    check(L, STEP); /* setting a hook resets Lua's count, which would hide a loop of failures */
  } else if (++u->spent_by_one == STEP) {
    u->spent_by_one = 0;
    check(L, STEP);
  }
}

static void count(lua_State *L, lua_Debug *event)
{
  if (event->event != LUA_HOOKCOUNT) {
    if (event->event == LUA_HOOKLINE && state_data(L)->coverage != nullptr)
      coverage_count(L, event);
    if (state_data(L)->follow != nullptr)
      state_data(L)->follow(L, event);
    return;
  }
  if (state_data(L)->sample != nullptr)
    state_data(L)->sample(L, lua_gethookcount(L));
  call_interjected(L);
  check(L, STEP);
  /* Setting a hook resets Lua's count, so only now can the events of `follow` end unnoticed. */
  if (lua_gethookcount(L) != STEP ||
      (state_data(L)->follow == nullptr && (lua_gethookmask(L) & LUA_MASKRET)))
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
  int mask = LUA_MASKCOUNT;
  if (state_data(L)->coverage != nullptr)
    mask |= LUA_MASKLINE;
  if (state_data(L)->follow != nullptr)
    mask |= LUA_MASKLINE | LUA_MASKCALL | LUA_MASKRET;
  lua_sethook(L, count, mask, STEP);
}

/* --- the timer ------------------------------------------------------------------------ */

/* Ends the process, which is stuck in a C function. Must not allocate: it may be inside malloc. */
static void give_up(lua_State *L)
{
  char text[LUA_IDSIZE + 160];
  lua_Debug at = frames_line(L);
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
  if (L == nullptr)
    return;
  watch.seconds++;
  if ((uint64_t)++watch.silent > watch.limits->stuck_s)
    give_up(L);
  const lua_Hook hook = lua_gethook(L); /* another one may stay while it calls watchdog_check */
  if (watch.seconds < 2 || hook == count || hook == unwind || (hook != nullptr && watch.silent < 3))
    return;
  watch.has_hook = 1;
  watch.is_clean = 0;
  watchdog_count(L);
}

static void start_timer(void)
{
  struct sigaction action = {.sa_handler = look, .sa_flags = SA_RESTART};
  (void)sigaction(SIGVTALRM, &action, nullptr);
  system_start_ticks();
  watch.has_timer = 1;
}

void watchdog_stop(void)
{
  if (watch.has_timer)
    system_stop_ticks();
  watch.has_timer = watch.is_clean = 0;
}

/* --- calls ---------------------------------------------------------------------------- */

void watchdog_next_slice(int is_bulk)
{
  lua_State *L = watch.running;
  if (L == nullptr || watch.error[0] != '\0')
    return;
  watch.seconds = watch.silent = watch.is_clean = 0;
  watch.start_bytes = state_data(L)->memory.used_bytes;
  watch.slice = (struct slice_counts){.is_bulk = is_bulk};
}

static void forget_last_call(void)
{
  if (!watch.has_timer)
    start_timer();
  watch.slice = (struct slice_counts){};
  watch.error[0] = watch.short_at[0] = '\0';
  watch.shortages = watch.is_uncaught = watch.has_hook = 0;
  watch.is_clean = 1;
}

void watchdog_begin(lua_State *L, const struct limits *limits)
{
  if (!watch.is_clean)
    forget_last_call();
  watch.limits = limits;
  watch.seconds = watch.silent = 0;
  watch.start_bytes = state_data(L)->memory.used_bytes;
  watch.running = L;
}

const char *watchdog_end(void)
{
  lua_State *L = watch.running;
  watch.running = nullptr;
  if (watch.is_clean)
    return nullptr;
  if (watch.unwinding.is_on)
    end_unwinding(L);
  if (watch.has_hook && lua_gethook(L) == count)
    lua_sethook(L, nullptr, 0, 0);
  return watch.error[0] == '\0' ? nullptr : watch.error;
}

const char *watchdog_error(void)
{
  return watch.running != nullptr && watch.error[0] != '\0' ? watch.error : nullptr;
}

lua_State *watchdog_running(void)
{
  return watch.running;
}

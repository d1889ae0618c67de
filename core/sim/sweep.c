#include "sim/sweep.h"

#include "base/system.h"
#include "script/chunks.h"
#include "script/state.h"
#include "script/watchdog.h"
#include "sim/interrupt.h"
#include "sim/member.h"

#include <lauxlib.h>

#include <pthread.h>
#include <stdlib.h>

/* The threads run ahead of the caller by at most so many numbers. */
enum { MOST_SLOTS = 1 << 16 };

struct slot {
  uint64_t number;
  int is_used; /* from the start of the work until the result was handed over */
  int is_ready;
  int has_failed;
  struct bytes result; /* the string, or an error; empty: out of memory */
  struct slot *next_ready;
};

struct state {
  const struct sweep *sweep;
  pthread_mutex_t lock;
  pthread_cond_t changed;
  uint64_t next;  /* the next slot to work on */
  uint64_t taken; /* results handed over */
  int working;    /* threads that have not ended */
  _Atomic int is_over;
  struct slot *first_ready, *last_ready; /* of an eager sweep: results not handed over yet */
  struct slot *slots;                    /* a ring, see slot_of */
  uint64_t slot_count;
};

static struct slot *slot_of(const struct state *s, uint64_t place)
{
  return &s->slots[place % s->slot_count];
}

/* --- in a worker thread -------------------------------------------------------------------- */

/* Makes the function from a number to a string. */
static int make_function(lua_State *L)
{
  const struct sweep *s = lua_touserdata(L, 1);
  state_require(L, s->module); // module
  lua_pushlstring(L, s->argument.data, s->argument.length);
  lua_call(L, 1, 1); // function
  return 1;
}

/* Fills a slot by calling the function at 2. If the module failed to load, its error is at 2. */
static void work(lua_State *L, int is_function, struct slot *slot)
{
  struct slice text;
  lua_settop(L, 2);
  lua_pushvalue(L, 2);
  if (is_function)
    lua_pushinteger(L, (lua_Integer)slot->number);
  slot->has_failed = !is_function || lua_pcall(L, 1, 1, 1) != LUA_OK;
  text.data = lua_tolstring(L, -1, &text.length);
  slot->has_failed |= text.data == nullptr || bytes_append_slice(&slot->result, text) != 0;
}

static void *run_worker(void *argument)
{
  struct state *s = argument;
  const struct sweep *sweep = s->sweep;
  struct chunk *chunks = nullptr; /* compiled once for all runs of this thread */
  struct state_options options = {
    .open_modules = sweep->open_modules, .root = sweep->root, .chunks = &chunks};
  struct error e;
  lua_State *L = state_new(&options, &e);
  int is_function = 0;
  if (L != nullptr) {
    lua_pushcfunction(L, state_traceback);
    lua_pushcfunction(L, make_function);
    lua_pushlightuserdata(L, (void *)(uintptr_t)sweep);
    is_function = lua_pcall(L, 1, 1, 1) == LUA_OK; // traceback, function or error
  }
  interrupt_while(&s->is_over);
  (void)pthread_mutex_lock(&s->lock);
  while (L != nullptr && !s->is_over && s->next < sweep->count) {
    struct slot *slot = slot_of(s, s->next);
    if (slot->is_used) {
      (void)pthread_cond_wait(&s->changed, &s->lock);
      continue;
    }
    *slot = (struct slot){.number = sweep->first + s->next++, .is_used = 1};
    (void)pthread_mutex_unlock(&s->lock);
    work(L, is_function, slot);
    (void)pthread_mutex_lock(&s->lock);
    slot->is_ready = 1;
    if (sweep->is_eager) {
      *(s->first_ready == nullptr ? &s->first_ready : &s->last_ready->next_ready) = slot;
      s->last_ready = slot;
    }
    (void)pthread_cond_broadcast(&s->changed);
  }
  s->working--;
  (void)pthread_cond_broadcast(&s->changed);
  (void)pthread_mutex_unlock(&s->lock);
  if (L != nullptr)
    state_close(L);
  chunks_free(chunks);
  watchdog_stop();
  member_stop_engine();
  return nullptr;
}

/* --- in the calling thread ------------------------------------------------------------------ */

/* Takes the caller's function, a number and its slot, and calls the function. */
static int take(lua_State *L)
{
  const struct slot *slot = lua_touserdata(L, 3);
  if (slot->result.length == 0 && slot->has_failed)
    return luaL_error(L, "%I: out of memory, or the result is not a string",
                      (LUAI_UACINT)lua_tointeger(L, 2));
  lua_pushlstring(L, slot->result.data, slot->result.length);
  if (slot->has_failed)
    return luaL_error(L, "%I: %s", (LUAI_UACINT)lua_tointeger(L, 2), lua_tostring(L, -1));
  lua_replace(L, 3);
  lua_call(L, 2, 1);
  return 1;
}

enum { NO_WORKER = -2 };

/* The result to hand over next, or NULL if it is not there yet. Needs the lock. */
static struct slot *next_result(struct state *s)
{
  struct slot *slot = s->sweep->is_eager ? s->first_ready : slot_of(s, s->taken);
  if (slot == nullptr || !slot->is_ready)
    return nullptr;
  if (s->sweep->is_eager)
    s->first_ready = slot->next_ready;
  s->taken++;
  return slot;
}

/* Waits a moment for news from the threads. Returns whether there are any. Needs the lock. */
static int await_news(struct state *s)
{
  enum { TICK_US = 200 * 1000 };
  const int64_t until_us = system_clock_us(CLOCK_REALTIME) + TICK_US;
  const struct timespec until = {until_us / 1000000, until_us % 1000000 * 1000};
  return pthread_cond_timedwait(&s->changed, &s->lock, &until) == 0;
}

/* Calls the function at the top of L with a result, or with nothing if `slot` is NULL. */
static int hand_over(lua_State *L, struct slot *slot)
{
  lua_pushvalue(L, -1);
  if (slot == nullptr)
    return lua_pcall(L, 0, 1, 0);
  lua_pushcfunction(L, take);
  lua_insert(L, -2);
  lua_pushinteger(L, (lua_Integer)slot->number);
  lua_pushlightuserdata(L, slot);
  const int status = lua_pcall(L, 3, 1, 0);
  bytes_free(&slot->result);
  return status;
}

/* Passes the results to the caller. Needs the lock. Must not raise, since the threads are
 * running. Returns as sweep_run, or NO_WORKER without pushing an error. */
static int take_all(struct state *s, lua_State *L)
{
  while (s->taken < s->sweep->count) {
    if (!s->is_over && interrupt_came()) {
      if (!s->sweep->drains)
        break;
      s->is_over = 1;
      (void)pthread_cond_broadcast(&s->changed);
    }
    struct slot *slot = next_result(s);
    if (slot == nullptr && s->working == 0)
      return s->is_over ? 0 : NO_WORKER;
    if (slot == nullptr && (await_news(s) || !s->sweep->is_eager))
      continue;
    (void)pthread_mutex_unlock(&s->lock);
    const int status = hand_over(L, slot);
    (void)pthread_mutex_lock(&s->lock);
    if (slot != nullptr) {
      slot->is_used = slot->is_ready = 0;
      (void)pthread_cond_broadcast(&s->changed);
    }
    if (status != LUA_OK)
      return -1;
    int is_end = lua_toboolean(L, -1);
    lua_pop(L, 1);
    if (is_end)
      break;
  }
  return 0;
}

/* macOS gives a thread 512 KiB of stack, which a script that nests deeply would overflow. */
static int start_worker(pthread_t *thread, void *state)
{
  enum { STACK_BYTES = 8 << 20 };
  pthread_attr_t attributes;
  if (pthread_attr_init(&attributes) != 0)
    return -1;
  (void)pthread_attr_setstacksize(&attributes, STACK_BYTES);
  const int result = pthread_create(thread, &attributes, run_worker, state);
  (void)pthread_attr_destroy(&attributes);
  return result;
}

int sweep_run(const struct sweep *sweep, lua_State *L)
{
  struct state s = {.sweep = sweep,
                    .lock = PTHREAD_MUTEX_INITIALIZER,
                    .changed = PTHREAD_COND_INITIALIZER,
                    .slot_count = sweep->count < MOST_SLOTS ? sweep->count + 1 : MOST_SLOTS};
  s.slots = calloc((size_t)s.slot_count, sizeof *s.slots);
  pthread_t *threads = calloc((size_t)sweep->threads, sizeof *threads);
  int started = 0, result = NO_WORKER;
  if (s.slots != nullptr && threads != nullptr) {
    (void)pthread_mutex_lock(&s.lock);
    while (started < sweep->threads && start_worker(&threads[started], &s) == 0)
      started++;
    s.working = started;
    result = take_all(&s, L);
    s.is_over = 1;
    (void)pthread_cond_broadcast(&s.changed);
    (void)pthread_mutex_unlock(&s.lock);
    for (int i = 0; i < started; i++)
      (void)pthread_join(threads[i], nullptr);
    for (uint64_t i = 0; i < s.slot_count; i++)
      bytes_free(&s.slots[i].result);
  }
  free(threads);
  free(s.slots);
  if (result == NO_WORKER) /* this may raise */
    lua_pushliteral(L, "cannot start a thread, or out of memory");
  return result == 0 ? 0 : -1;
}

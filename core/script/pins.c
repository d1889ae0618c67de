/* The link replaces six functions by these (--wrap in scripts/libs). Calls from other objects than
 * the one that defines a function come here:
 *
 *   luaS_hash       lua_newstate makes the seed of string hashes with it, from addresses and time
 *   lua_topointer   tostring and %p show addresses with it; a distance within the arena repeats
 *   lua_pushstring  looks for a long string that it made before by the address of the C text
 *   luaL_setfuncs   makes light C functions, which lie in the program; closures lie in the arena
 *   clock, time     table.sort looks at them when it has divided a long table badly */
#include "script/pins.h"

#include "script/state_data.h"
#include "script/watchdog.h"

#include <lauxlib.h>

#include <string.h>
#include <time.h>

static _Thread_local unsigned next_seed;
static _Thread_local int hash_is_pinned;

lua_State *pins_new_state(lua_Alloc allocate, void *ctx, unsigned hash_seed)
{
  next_seed = hash_seed;
  hash_is_pinned = 0;
  return lua_newstate(allocate, ctx);
}

int pins_hold(void)
{
  return hash_is_pinned;
}

#ifndef HEARSAY_NO_HASH_PIN
#pragma GCC diagnostic ignored "-Wmissing-prototypes" /* only the linker knows the wrappers */

const void *__real_lua_topointer(lua_State *L, int index);
void __real_luaL_setfuncs(lua_State *L, const luaL_Reg *functions, int upvalues);
clock_t __real_clock(void);
time_t __real_time(time_t *result);

unsigned __wrap_luaS_hash(const char *text, size_t length, unsigned seed)
{
  (void)text;
  (void)length;
  (void)seed;
  hash_is_pinned = 1;
  return next_seed;
}

/* The arena of a state; NULL: its memory is malloc's, or state_new has not made it. */
static const struct arena *arena_of(lua_State *L)
{
  void *ctx;
  const struct arena *arena = lua_getallocf(L, &ctx) == arena_allocate ? ctx : NULL;
  return arena != NULL && arena->base != NULL ? arena : NULL;
}

const void *__wrap_lua_topointer(lua_State *L, int index)
{
  const void *address = __real_lua_topointer(L, index);
  const struct arena *arena = arena_of(L);
  return arena == NULL ? address : (const void *)(uintptr_t)arena_offset(arena, address);
}

const char *__wrap_lua_pushstring(lua_State *L, const char *text)
{
  if (text != NULL)
    return lua_pushlstring(L, text, strlen(text));
  lua_pushnil(L);
  return NULL;
}

void __wrap_luaL_setfuncs(lua_State *L, const luaL_Reg *functions, int upvalues)
{
  if (upvalues == 0 && arena_of(L) != NULL) {
    lua_pushnil(L);
    upvalues = 1;
  }
  __real_luaL_setfuncs(L, functions, upvalues);
}

static int runs_sandboxed(void)
{
  lua_State *L = watchdog_running();
  return L != NULL && state_data(L)->is_sandboxed;
}

clock_t __wrap_clock(void)
{
  return runs_sandboxed() ? 0 : __real_clock();
}

time_t __wrap_time(time_t *result)
{
  time_t now = runs_sandboxed() ? 0 : __real_time(NULL);
  if (result != NULL)
    *result = now;
  return now;
}

#endif

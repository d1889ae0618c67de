/* The linker redirects calls of six functions to this file (--wrap in scripts/libs):
 *
 *   luaS_hash       seeds the string hashes from addresses and the time; we return the given seed
 *   lua_topointer   gives tostring and %p their address; we return the offset in the arena
 *   lua_pushstring  caches strings by the address of their C text; we bypass the cache
 *   luaL_setfuncs   makes light C functions, whose addresses vary; we make closures in the arena
 *   clock, time     give table.sort a random pivot; we return 0 in the sandbox
 *
 * In a Lua that the build compiles itself (scripts/pinned-lua), macros redirect the first four, and
 * table.sort has a fixed pivot. */
#ifdef HEARSAY_PINS_BY_MACROS
#undef lua_topointer
#undef lua_pushstring
#undef luaL_setfuncs
#define __real_lua_topointer lua_topointer
#define __real_luaL_setfuncs luaL_setfuncs
#endif

#include "script/pins.h"

#include "script/state_data.h"
#include "script/watchdog.h"

#include <lauxlib.h>

#include <string.h>
#include <time.h>

static thread_local unsigned next_seed;
static thread_local int hash_is_pinned;
static thread_local int hides_paths;

lua_State *pins_new_state(lua_Alloc allocate, void *ctx, unsigned hash_seed)
{
  next_seed = hash_seed;
  hash_is_pinned = 0;
  return lua_newstate(allocate, ctx);
}

void pins_hide_module_paths(int hides)
{
  hides_paths = hides;
}

int pins_hold(void)
{
  return hash_is_pinned;
}

#ifndef HEARSAY_NO_HASH_PIN
#pragma GCC diagnostic ignored "-Wmissing-prototypes" /* only the linker knows the wrappers */

#ifndef HEARSAY_PINS_BY_MACROS
const void *__real_lua_topointer(lua_State *L, int index);
void __real_luaL_setfuncs(lua_State *L, const luaL_Reg *functions, int upvalues);
#endif

unsigned __wrap_luaS_hash(const char *text, size_t length, unsigned seed)
{
  (void)text;
  (void)length;
  (void)seed;
  hash_is_pinned = 1;
  return next_seed;
}

/* The arena of a state, or NULL if the state uses malloc. */
static const struct arena *arena_of(lua_State *L)
{
  void *ctx;
  const struct arena *arena = lua_getallocf(L, &ctx) == arena_allocate ? ctx : nullptr;
  return arena != nullptr && arena->space->base != nullptr ? arena : nullptr;
}

const void *__wrap_lua_topointer(lua_State *L, int index)
{
  const void *address = __real_lua_topointer(L, index);
  const struct arena *arena = arena_of(L);
  return arena == nullptr ? address : (const void *)(uintptr_t)arena_offset(arena, address);
}

const char *__wrap_lua_pushstring(lua_State *L, const char *text)
{
  if (hides_paths && text != nullptr && strstr(text, "?.") != nullptr)
    text = "";
  if (text != nullptr)
    return lua_pushlstring(L, text, strlen(text));
  lua_pushnil(L);
  return nullptr;
}

void __wrap_luaL_setfuncs(lua_State *L, const luaL_Reg *functions, int upvalues)
{
  if (upvalues == 0 && arena_of(L) != nullptr) {
    lua_pushnil(L);
    upvalues = 1;
  }
  __real_luaL_setfuncs(L, functions, upvalues);
}

#ifndef HEARSAY_PINS_BY_MACROS
clock_t __real_clock(void);
time_t __real_time(time_t *result);

static int runs_sandboxed(void)
{
  lua_State *L = watchdog_running();
  return L != nullptr && state_data(L)->is_sandboxed;
}

clock_t __wrap_clock(void)
{
  return runs_sandboxed() ? 0 : __real_clock();
}

time_t __wrap_time(time_t *result)
{
  time_t now = runs_sandboxed() ? 0 : __real_time(nullptr);
  if (result != nullptr)
    *result = now;
  return now;
}
#endif

#endif

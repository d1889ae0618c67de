#include "script/state.h"

#include "base/bundle.h"
#include "base/lz.h"
#include "script/chunks.h"
#include "script/lazy.h"
#include "script/pins.h"
#include "script/precompiled.h"
#include "script/sandbox.h"
#include "script/shared.h"
#include "script/slips.h"
#include "script/state_data.h"
#include "script/value.h"

#include <lauxlib.h>
#include <lualib.h>

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

/* --- creation ------------------------------------------------------------- */

static void seed_random(lua_State *L, uint64_t seed)
{
  lua_getglobal(L, "math");          // math
  lua_getfield(L, -1, "randomseed"); // math randomseed
  lua_pushinteger(L, (lua_Integer)seed);
  lua_pushinteger(L, (lua_Integer)(seed >> 32 ^ 0x5eed));
  lua_call(L, 2, 0);
  lua_pop(L, 1);
}

/* As luaL_loadfilex, for a file that may be inside the executable. */
static int load_source(lua_State *L, const char *path)
{
  const struct bundle_file *file = bundle_find(path);
  if (file == nullptr)
    return luaL_loadfilex(L, path, "t");
  const char *name = lua_pushfstring(L, "@%s", path); // name
  int has_code = file->packed_code != nullptr;
  size_t size = has_code ? file->code_bytes : file->size_bytes;
  char *chunk = calloc(1, size + 1);
  if (chunk == nullptr)
    return LUA_ERRMEM;
  lz_unpack(has_code ? file->packed_code : file->packed, chunk, size);
  size_t skipped = chunk[0] == '#' ? strcspn(chunk, "\n") : 0; /* a #! line */
  int status = luaL_loadbufferx(L, chunk + skipped, size - skipped, name, has_code ? "b" : "t");
  free(chunk);
  lua_remove(L, -2);
  return status;
}

/* A searcher for require: the modules inside the executable. */
static int search_bundle(lua_State *L)
{
  static const char *const ends[] = {".lua", "/init.lua"};
  const char *place = luaL_gsub(L, luaL_checkstring(L, 1), ".", "/");
  for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
    const char *path = lua_pushfstring(L, BUNDLE_ROOT "/lua/%s%s", place, ends[i]); // path
    if (bundle_find(path) == nullptr)
      continue;
    if (load_source(L, path) != LUA_OK) // path function
      return lua_error(L);
    lua_insert(L, -2); // function path
    return 2;
  }
  lua_pushfstring(L, "no module '%s' inside hearsay", lua_tostring(L, 1));
  return 1;
}

/* Makes require look inside the executable before it looks at any file. */
static void add_bundle_searcher(lua_State *L)
{
  lua_getglobal(L, "package");      // package
  lua_getfield(L, -1, "searchers"); // package searchers
  for (lua_Integer i = luaL_len(L, -1); i >= 2; i--) {
    lua_rawgeti(L, -1, i);
    lua_rawseti(L, -2, i + 1);
  }
  lua_pushcfunction(L, search_bundle);
  lua_rawseti(L, -2, 2);
  lua_pop(L, 2);
}

static void set_path(lua_State *L, const char *root)
{
  if (strcmp(root, BUNDLE_ROOT) == 0) {
    add_bundle_searcher(L);
    return;
  }
  lua_getglobal(L, "package"); // package
  lua_getfield(L, -1, "path"); // package path
  lua_pushfstring(L, "%s/lua/?.lua;%s/lua/?/init.lua;%s", root, root, lua_tostring(L, -1));
  lua_setfield(L, -3, "path");
  lua_pop(L, 2);
}

static int set_up(lua_State *L)
{
  const struct state_options *o = lua_touserdata(L, 1);
  lua_pushboolean(L, o->is_sandboxed); /* makes Lua ignore LUA_PATH */
  lua_setfield(L, LUA_REGISTRYINDEX, "LUA_NOENV");
  luaL_openlibs(L);
  value_open(L);
  seed_random(L, o->random_seed);
  if (o->limits == nullptr && !o->is_sandboxed) /* not a node, which loads only a few modules */
    precompiled_replace_searcher(L);
  if (!o->is_sandboxed)
    set_path(L, o->root);
  if (o->open_modules != nullptr)
    o->open_modules(L);
  if (!o->is_plain)
    sandbox_remove_surprises(L);
  if (o->is_sandboxed)
    sandbox_close(L);
  if (o->shared != nullptr)
    shared_open(L, value_decode);
  lazy_open(L);
  if (o->limits != nullptr)
    state_pace(L);
  return 0;
}

static void sweep(struct state_data *d, size_t bytes)
{
  struct state_dicts *dicts = &d->dicts;
  if (dicts->pool.garbage == nullptr)
    return;
  btree_sweep(&dicts->pool, bytes);
  if (dicts->charged_bytes <= dicts->pool.bytes)
    return;
  d->memory.used_bytes -= dicts->charged_bytes - dicts->pool.bytes;
  d->charged_bytes -= dicts->charged_bytes - dicts->pool.bytes;
  dicts->charged_bytes = dicts->pool.bytes;
}

static void reclaim(struct arena *memory)
{
  sweep((struct state_data *)memory, SIZE_MAX);
}

static void free_data(struct state_data *d)
{
  sweep(d, SIZE_MAX);
  arena_free(&d->memory);
  bytes_free(&d->folders);
  chunks_free(d->own_chunks);
  bytes_free(&d->scratch);
  bytes_free(&d->text);
  tally_free(&d->lines);
  free(d->root);
  free(d);
}

lua_State *state_new(const struct state_options *options, struct error *e)
{
  const struct limits *limits = options->limits;
  size_t most_bytes = limits == nullptr ? SIZE_MAX / 2 : (size_t)limits_hard_memory_bytes(limits);
  const unsigned name_bits =
    options->shared != nullptr ? STATE_NAME_BITS_IF_LARGE : STATE_NAME_BITS;
  if (options->root == nullptr) {
    error_set(e, "the options have no root: the folder that has lua/hearsay");
    return nullptr;
  }
  struct state_data *d = calloc(1, sizeof *d + (sizeof *d->names << name_bits));
  error_set(e, "out of memory");
  if (d == nullptr)
    return nullptr;
  arena_init(&d->memory, most_bytes, options->space);
  d->memory.reclaim = reclaim;
  if (options->shared != nullptr)
    arena_pool(&d->memory);
  if (limits == nullptr) /* such a state, like the simulator's, has many large strings and lists */
    arena_malloc_large(&d->memory);
  d->owner = options->owner;
  d->name_bits = name_bits;
  d->open_modules = options->open_modules;
  d->chunks =
    options->chunks == nullptr && options->is_sandboxed ? &d->own_chunks : options->chunks;
  d->root = strdup(options->root);
  d->modules = options->modules;
  d->coverage = options->coverage;
  d->shared = options->shared;
  d->regions = options->regions;
  d->is_sandboxed = options->is_sandboxed;
  d->most_text_bytes = limits == nullptr ? SIZE_MAX : 2 * (size_t)limits->line_bytes;
  (void)snprintf(d->memory_error, sizeof d->memory_error,
                 "over %zu bytes of memory (the hard limit, twice --max-memory)", most_bytes);
  lua_State *L =
    d->root == nullptr ? nullptr : pins_new_state(arena_allocate, d, (unsigned)options->hash_seed);
  if (L == nullptr) {
    free_data(d);
    return nullptr;
  }
  memcpy(lua_getextraspace(L), &d, sizeof d);
  lua_pushcfunction(L, set_up);
  lua_pushlightuserdata(L, (void *)(uintptr_t)options);
  pins_hide_module_paths(options->is_sandboxed);
  int status = lua_pcall(L, 1, 0, 0);
  pins_hide_module_paths(0);
  if (status == LUA_OK)
    return L;
  error_set(e, "%s", state_error_text(L, status));
  state_close(L);
  return nullptr;
}

void state_close(lua_State *L)
{
  struct state_data *d = state_data(L);
  lua_close(L);
  free_data(d);
}

int state_load_file(lua_State *L, const char *path, struct error *e)
{
  int status = load_source(L, path);
  if (status == LUA_OK)
    return 0;
  const char *why = state_error_text(L, status);
  if (strstr(why, path) != nullptr) /* Lua names the file in most of its errors */
    error_set(e, "%s", why);
  else
    error_set(e, "%s: %s", path, why);
  error_flatten(e);
  lua_pop(L, 1);
  return -1;
}

void state_require(lua_State *L, const char *module)
{
  lua_getglobal(L, "require");
  lua_pushstring(L, module);
  lua_call(L, 1, 1);
}

void state_push_arguments(lua_State *L, const char *program, int count, char *const *words)
{
  luaL_checkstack(L, count + LUA_MINSTACK, "too many arguments"); /* the caller needs room too */
  lua_createtable(L, count, 1);
  for (int i = 0; i <= count; i++) {
    lua_pushstring(L, i == 0 ? program : words[i - 1]);
    lua_rawseti(L, -2, i);
  }
  lua_setglobal(L, "arg");
  for (int i = 0; i < count; i++)
    lua_pushstring(L, words[i]);
}

/* --- errors ------------------------------------------------------------------ */

static int to_text(lua_State *L)
{
  luaL_tolstring(L, 1, nullptr);
  return 1;
}

const char *state_error_text(lua_State *L, int status)
{
  if (status == LUA_ERRMEM) {
    const char *text =
      state_data(L)->memory.was_refused ? state_data(L)->memory_error : "out of memory";
    (void)lua_gc(L, LUA_GCCOLLECT); /* Lua's emergency collection runs no finalizers */
    return text;
  }
  if (lua_type(L, -1) == LUA_TSTRING)
    return lua_tostring(L, -1);
  lua_pushcfunction(L, to_text);
  lua_insert(L, -2);
  return lua_pcall(L, 1, 1, 0) == LUA_OK ? lua_tostring(L, -1)
                                         : "(an error whose __tostring raises)";
}

int state_traceback(lua_State *L)
{
  slips_explain(L);
  if (lua_type(L, 1) != LUA_TSTRING && !luaL_callmeta(L, 1, "__tostring"))
    lua_pushfstring(L, "(error object is a %s value)", luaL_typename(L, 1));
  luaL_traceback(L, L, lua_tostring(L, -1), 1);
  return 1;
}

/* --- memory ----------------------------------------------------------------- */

void state_settle(lua_State *L)
{
  enum { MINOR_PERCENT = 8 };
  if (state_data(L)->shared == nullptr)
    return;
  (void)lua_gc(L, LUA_GCGEN, MINOR_PERCENT, 0); /* begins with a full collection */
  (void)lua_gc(L, LUA_GCSTEP, 0);               /* Lua 5.4.4 would keep the old threshold */
}

void state_pace(lua_State *L)
{
  enum { LEAST = 200, MOST = 400, ALLOWANCE_KB = 512 };
  int heap_kb = lua_gc(L, LUA_GCCOUNT, 0) + 1;
  int pause = 100 + 100 * ALLOWANCE_KB / heap_kb;
  if (state_data(L)->shared != nullptr) /* thousands of nodes cannot each have the allowance */
    pause = LEAST;
  lua_gc(L, LUA_GCSETPAUSE, pause < LEAST ? LEAST : pause > MOST ? MOST : pause);
}

void *state_push_array(lua_State *L, size_t count, size_t item_bytes)
{
  size_t size_bytes;
  if (ckd_mul(&size_bytes, count, item_bytes))
    size_bytes = SIZE_MAX; /* Lua refuses this with its own error */
  return lua_newuserdatauv(L, size_bytes, 0);
}

void state_sweep(lua_State *L, size_t bytes)
{
  sweep(state_data(L), bytes);
}

size_t state_live_bytes(lua_State *L)
{
  (void)lua_gc(L, LUA_GCCOLLECT);
  state_sweep(L, SIZE_MAX);
  return state_data(L)->memory.used_bytes;
}

static void set_charge(struct state_data *d, size_t *charged, size_t bytes)
{
  d->memory.used_bytes += bytes - *charged;
  d->charged_bytes += bytes - *charged;
  *charged = bytes;
  if (d->charged_bytes < d->collected_bytes)
    d->collected_bytes = d->charged_bytes;
}

void state_discharge(lua_State *L, size_t *charged, size_t bytes)
{
  if (bytes < *charged)
    set_charge(state_data(L), charged, bytes);
}

void state_charge(lua_State *L, size_t *charged, size_t bytes)
{
  enum { STEP_KB = 64, MOST_KB = 1 << 20 };
  struct state_data *d = state_data(L);
  if (bytes == *charged)
    return;
  set_charge(d, charged, bytes);
  size_t more_kb = (d->charged_bytes - d->collected_bytes) >> 10;
  if (more_kb >= STEP_KB) { /* pace the collector as if Lua had allocated this */
    d->collected_bytes = d->charged_bytes;
    (void)lua_gc(L, LUA_GCSTEP, more_kb < MOST_KB ? (int)more_kb : MOST_KB);
  }
  if (d->memory.used_bytes <= d->memory.most_bytes)
    return;
  (void)state_live_bytes(L);
  const size_t max_bytes = d->memory.most_bytes + d->memory.reserve_bytes;
  if (d->memory.used_bytes > max_bytes) {
    state_charge(L, charged, 0); /* for now: the script needs memory to handle the error */
    (void)lua_newuserdatauv(L, max_bytes, 0); /* raises Lua's own memory error */
  }
}

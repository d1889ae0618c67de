/* state.h - a deterministic lua_State with a memory limit. The caller seeds math.random and the
 * string hashes, which decide the order of pairs(). Addresses repeat too (base/arena.h). */
#ifndef HEARSAY_SCRIPT_STATE_H
#define HEARSAY_SCRIPT_STATE_H

#include "base/error.h"
#include "script/limits.h"
#include "script/state_data.h"

struct state_options {
  void (*open_modules)(lua_State *L); /* makes the C modules known to require; may raise */
  const char *root; /* the folder that has lua/hearsay, where require looks first */
  void *owner;      /* the node, or NULL */
  uint64_t hash_seed;
  uint64_t random_seed;
  int is_plain;                /* an ordinary Lua interpreter: math.randomseed stays */
  int is_sandboxed;            /* see sandbox.h */
  const struct limits *limits; /* NULL: none */
  struct arena_space *space;   /* must outlive the state; NULL: it has its own */
  struct chunk **chunks; /* a cache for its sandbox, or for its worlds; NULL: none is shared */
  struct shared *shared; /* of a node in a large cluster, see shared.h; else NULL */
  const struct json_index *regions; /* the region of each simulated node, by id; or NULL */
  struct state_modules *modules;    /* for its sandbox; NULL: it loads no installed ones */
  struct tally *coverage;           /* counts its lines while the watchdog counts; or NULL */
};

/* Makes a state with all libraries. Returns NULL with `e` filled on failure. */
lua_State *state_new(const struct state_options *options, struct error *e);

void state_close(lua_State *L);

/* Pushes a file of Lua source as a function and returns 0; or returns -1 with one line in `e` that
 * names file and line. Precompiled code is refused. */
[[nodiscard]] int state_load_file(lua_State *L, const char *path, struct error *e);

/* Pushes a module. Raises. */
void state_require(lua_State *L, const char *module);

/* Pushes the words, and puts them into the global `arg`, as the lua command does. Raises. */
void state_push_arguments(lua_State *L, const char *program, int count, char *const *words);

/* Returns the text of the error at the top of the stack. The text is valid while it stays there.
 * `status` is the result of lua_pcall or lua_resume. Never raises. */
const char *state_error_text(lua_State *L, int status);

/* For lua_pcall: turns an error into text with a traceback. */
int state_traceback(lua_State *L);

/* --- memory ----------------------------------------------------------------- */

/* Call it when the script is loaded. Thousands of nodes cannot each keep as much garbage as they
 * have data, so in a large cluster this frees it early, and without a look at old objects. */
void state_settle(lua_State *L);

/* Lets a small heap grow further between collections. Call it now and then, as the heap changes. */
void state_pace(lua_State *L);

/* Counts an object's `bytes` of C memory towards the limit. *charged holds the previous amount.
 * Raises "not enough memory" if a full collection cannot get below the limit. May run finalizers.
 * Costs a few instructions if the amount is unchanged. */
void state_charge(lua_State *L, size_t *charged, size_t bytes);

/* The same, but only if that lowers the count. It neither raises nor runs the collector. */
void state_discharge(lua_State *L, size_t *charged, size_t bytes);

/* Frees about `bytes` of the garbage that dicts have left (store/btree.h). Call it often, since Lua's
 * collector does not. All garbage is freed before the memory limit refuses anything. Never raises. */
void state_sweep(lua_State *L, size_t bytes);

/* Pushes a userdata for an array whose length comes from input, and returns it. Raises. */
void *state_push_array(lua_State *L, size_t count, size_t item_bytes);

/* Collects all garbage, and returns the bytes that count towards the limit. */
size_t state_live_bytes(lua_State *L);

#endif

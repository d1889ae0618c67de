/* state.h - a lua_State with a limit of memory, which is the same from run to run: the caller gives
 * the seeds of math.random and of string hashes, which decide the order of pairs(), and the
 * addresses of values repeat (base/arena.h). */
#ifndef HEARSAY_SCRIPT_STATE_H
#define HEARSAY_SCRIPT_STATE_H

#include "base/error.h"
#include "script/limits.h"
#include "script/state_data.h"

struct state_options {
  void (*open_modules)(lua_State *L); /* makes the C modules known to require; may raise */
  const char *root; /* the folder that has lua/hearsay, where require looks first */
  void *owner;      /* state_data keeps it for the caller */
  uint64_t hash_seed;
  uint64_t random_seed;
  int is_plain;                /* an ordinary Lua interpreter: math.randomseed stays */
  int is_sandboxed;            /* see sandbox.h */
  const struct limits *limits; /* NULL: none */
  struct chunk **chunks;       /* shared with other states of this thread; NULL: it has its own */
};

/* Makes a state with all libraries. Returns NULL with `e` filled when a module does not load, or
 * memory is out. */
lua_State *state_new(const struct state_options *options, struct error *e);

void state_close(lua_State *L);

/* From here on reading or writing a global that does not exist raises. */
void state_forbid_new_globals(lua_State *L);

/* Pushes a file of Lua source as a function and returns 0; or returns -1 with one line in `e` that
 * names file and line. Precompiled code is refused. */
int state_load_file(lua_State *L, const char *path, struct error *e);

/* Pushes a module. Raises. */
void state_require(lua_State *L, const char *module);

/* Pushes the words, and puts them into the global `arg`, as the lua command does. Raises. */
void state_push_arguments(lua_State *L, const char *program, int count, char *const *words);

/* The text of the error at the top of the stack, which stays there and keeps it. `status` is what
 * lua_pcall or lua_resume has returned. Never raises. */
const char *state_error_text(lua_State *L, int status);

/* For lua_pcall: turns an error into text with a traceback. */
int state_traceback(lua_State *L);

/* --- memory ----------------------------------------------------------------- */

/* Sets how much garbage may collect: as much as there are values, and half a megabyte at least.
 * Call it now and then, since the number of values changes. */
void state_pace(lua_State *L);

/* An object of the script has `bytes` of memory outside Lua, and had *charged when this was called
 * last. All of it counts towards the limit of memory. Raises "not enough memory" beyond it, after a
 * full collection. May run finalizers. Costs a few instructions where nothing has changed. */
void state_charge(lua_State *L, size_t *charged, size_t bytes);

#endif

/* sweep.h - calls a Lua function for many numbers, such as seeds, on several threads, each with a
 * Lua state of its own.
 *
 * Each free thread takes the next number. The caller gets the results in the order of the numbers,
 * so the outcome does not depend on the threads; or else as they come. */
#ifndef HEARSAY_SIM_SWEEP_H
#define HEARSAY_SIM_SWEEP_H

#include "base/bytes.h"

#include <lua.h>

#include <stdint.h>

struct sweep {
  const char *root; /* see script/state.h */
  void (*open_modules)(lua_State *L);
  const char *module; /* a function that gets `argument`, and returns the function to call */
  struct slice argument;
  uint64_t first, count;
  int threads;  /* at least 1 */
  int is_eager; /* hands over results as they come, and calls without one five times a second */
  int drains;   /* after an interrupt, still hands over the results of calls that have begun */
};

/* Calls the function at the top of L with each number and its result, a string. Stops when that
 * function returns true, or at an interrupt, and then interrupts the threads. Returns 0, or -1 with an error pushed. */
[[nodiscard]] int sweep_run(const struct sweep *sweep, lua_State *L);

#endif

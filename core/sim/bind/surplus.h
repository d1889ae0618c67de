/* surplus.h - makes the functions of the reference refuse an argument that they would ignore, such
 * as the callback in `node.send(dest, body, callback)`.
 *
 * The library's own code does not count arguments, so a real node pays nothing. The simulator adds
 * the check to each function of signatures.h when `require` loads its module. The check only
 * notices an argument after the last parameter. lua/hearsay/internal/surplus.lua decides whether
 * that argument is a mistake, and words the error. */
#ifndef HEARSAY_SIM_BIND_SURPLUS_H
#define HEARSAY_SIM_BIND_SURPLUS_H

#include "base/bytes.h"

#include <lua.h>

/* Turns the check on for the modules that this state loads from now on. Raises. */
void surplus_open(lua_State *L);

/* Adds the checks to a module's source. `ctx` is its struct module_signatures. Returns 0, or -1 on
 * out of memory. */
[[nodiscard]] int surplus_add_checks(const void *ctx, struct bytes *source);

#endif

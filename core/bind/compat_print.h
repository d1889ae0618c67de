/* compat_print.h - supports scripts of earlier releases, which print their measures on real
 * machines instead of calling node.measure. */
#ifndef HEARSAY_BIND_COMPAT_PRINT_H
#define HEARSAY_BIND_COMPAT_PRINT_H

#include "node/statement.h"

#include <lua.h>

/* Guesses from the running code whether the script has printed the statement `s` on purpose. Warns
 * once if a measure is ignored. `may_be_bare` is true if the line does not follow ordinary text in
 * the same call of print. Raises. */
int compat_print_is_meant(lua_State *L, struct slice line, const struct statement *s,
                          int may_be_bare);

#endif

/* compat_print.h - for scripts of earlier releases, which print their measures on real machines. */
#ifndef HEARSAY_BIND_COMPAT_PRINT_H
#define HEARSAY_BIND_COMPAT_PRINT_H

#include "node/statement.h"

#include <lua.h>

/* Guesses from the running code whether the script means the statement `s` in a printed line, and
 * warns once of a measure that does not count. `may_be_bare`: no other text has come before the
 * line. Raises. */
int compat_print_is_meant(lua_State *L, struct slice line, const struct statement *s,
                          int may_be_bare);

#endif

/* contents.h - shows what a table holds, for print and for errors. */
#ifndef HEARSAY_NODE_INSPECT_CONTENTS_H
#define HEARSAY_NODE_INSPECT_CONTENTS_H

#include <lua.h>

/* If the value at `index` is a set, a log, or a table without __tostring, replaces it by a string
 * that shows its contents on one line, with sorted keys and a limited length. A nested table that
 * has a __tostring from the script is shown by calling that function. Returns whether the value was
 * replaced. Raises on out of memory. */
int contents_replace(lua_State *L, int index);

#endif

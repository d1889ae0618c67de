/* contents.h - shows what a table holds, for print and for errors. */
#ifndef HEARSAY_NODE_INSPECT_CONTENTS_H
#define HEARSAY_NODE_INSPECT_CONTENTS_H

#include <lua.h>

/* If the value at `index` is a set, a log, or a table without __tostring, replaces it by its
 * contents: one bounded line, with sorted keys. A nested table with the script's __tostring appears
 * as the text that this returns. Returns whether it has replaced the value. Raises on out of memory. */
int contents_replace(lua_State *L, int index);

#endif

/* code_lines.h - records which lines of the user's files have instructions, as Lua reports them.
 *
 * Lua lists the lines of one function at a time, so the record covers only the functions that the
 * recorder sees: those that are called, and those that are reachable once the script is loaded. */
#ifndef HEARSAY_SIM_RECORDER_CODE_LINES_H
#define HEARSAY_SIM_RECORDER_CODE_LINES_H

#include "base/bytes.h"
#include "base/map.h"

#include <lua.h>

/* A zeroed struct is empty. */
struct code_lines {
  struct bytes text;    /* for each line, its number, a space, its file and a newline */
  struct map functions; /* the functions already added, by a hash of their file and lines */
};

/* Adds the lines of the Lua function at the top of the stack, unless it was added before.
 * `function` comes from lua_getinfo with "S". This allocates nothing in the Lua state. On out of
 * memory, some lines are missing. */
void code_lines_add(struct code_lines *c, lua_State *L, const lua_Debug *function);

void code_lines_free(struct code_lines *c);

#endif

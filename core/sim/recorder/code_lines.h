/* code_lines.h - records which lines of the user's files have instructions, as Lua reports them.
 *
 * Lua lists the lines of one function at a time, so this knows only the functions that the recorder
 * meets: those that are called, and those that the script holds once it is loaded. */
#ifndef HEARSAY_SIM_RECORDER_CODE_LINES_H
#define HEARSAY_SIM_RECORDER_CODE_LINES_H

#include "base/bytes.h"
#include "base/map.h"

#include <lua.h>

/* All zeroes is empty. */
struct code_lines {
  struct bytes text;    /* for each line, its number, a space, its file and a newline */
  struct map functions; /* that were added, by a hash of their place */
};

/* Adds the lines of the Lua function at the top, unless they are there. `function` is from
 * lua_getinfo with "S". This allocates nothing in the state. Without memory, lines are missing. */
void code_lines_add(struct code_lines *c, lua_State *L, const lua_Debug *function);

void code_lines_free(struct code_lines *c);

#endif

/* coverage.h - counts how often each line of each Lua file runs. */
#ifndef HEARSAY_SCRIPT_COVERAGE_H
#define HEARSAY_SCRIPT_COVERAGE_H

#include "script/state_data.h"

/* Counts one run of a line. Call it from the line hook of a Lua state that has `coverage` set. It
 * allocates nothing in the state. */
static inline void coverage_count(lua_State *L, lua_Debug *event)
{
  if (lua_getinfo(L, "S", event) && event->source[0] == '@')
    tally_add(state_data(L)->coverage, (struct slice){event->source + 1, event->srclen - 1},
              event->currentline, 1);
}

#endif

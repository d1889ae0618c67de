/* watch.h - keeps copies of a script's variables and of the locals of one call, and writes their
 * changes as events of a step. It adds its work to that of `variables.context`. */
#ifndef HEARSAY_SIM_RECORDER_WATCH_H
#define HEARSAY_SIM_RECORDER_WATCH_H

#include "sim/recorder/step_text.h"
#include "sim/recorder/variables.h"

enum { WATCH_SLOTS = 255, WATCH_TOLD = 16 }; /* Lua allows no more locals or upvalues */

struct watch_slot {
  const char *name; /* NULL: it is not in use */
  struct snapshot value;
};

/* Begin with all zeroes, set `text`, and find the `variables`. */
struct watch {
  struct step_text *text; /* its `result` also says whether memory ran out here */
  struct variables variables;
  struct snapshot values[VARIABLES_MAX], scratch;
  struct watch_slot locals[WATCH_SLOTS], upvalues[WATCH_SLOTS];
  int local_count;
  uint64_t told[WATCH_TOLD]; /* the changed fields since watch_variables began */
  size_t told_count;
  struct bytes printed;
  int has_large_tables; /* of which only a part is watched */
};

/* Writes the changes of the variables since the last look. `at` may be NULL. */
void watch_variables(struct watch *w, const struct step_place *at);

/* Turns to another call. With a place, it writes the locals, which are then the arguments. */
void watch_enter(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at);

/* Writes the changes of that call's locals and upvalues. Call watch_variables first: a field that
 * it has reported is not reported again under a local's name. */
void watch_call(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at);

/* From a return hook, after lua_getinfo with "r": adds the results to the latest event. */
void watch_results(struct watch *w, lua_State *L, lua_Debug *call);

void watch_free(struct watch *w);

#endif

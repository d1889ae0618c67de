/* watch.h - keeps copies of a script's variables and of the locals of one call, and writes their
 * changes as events of a step. It adds the cost of this to `variables.context.work`. */
#ifndef HEARSAY_SIM_RECORDER_WATCH_H
#define HEARSAY_SIM_RECORDER_WATCH_H

#include "sim/recorder/step_text.h"
#include "sim/recorder/variables.h"

/* A Lua function has at most WATCH_SLOTS locals, and at most as many upvalues. */
enum { WATCH_SLOTS = 255, WATCH_REPORTED = 16 };

struct watch_slot {
  const char *name; /* NULL if the slot is unused */
  struct snapshot value;
};

/* To initialize a watch, zero it, set `text`, and call variables_find on `variables`. */
struct watch {
  struct step_text *text; /* its `result` also says whether memory ran out here */
  struct variables variables;
  struct snapshot values[VARIABLES_MAX], scratch;
  struct watch_slot locals[WATCH_SLOTS], upvalues[WATCH_SLOTS];
  int local_count;
  uint64_t reported[WATCH_REPORTED]; /* the fields reported since watch_variables last began */
  size_t reported_count;
  struct bytes printed;
  bool has_large_tables; /* some table was too large to be watched completely */
};

/* Writes the changes of the script's variables since the previous call. `at` is the line that made
 * them, or NULL. */
void watch_variables(struct watch *w, const struct step_place *at);

/* Starts to watch the locals and upvalues of another call. Unless `at` is NULL, it also writes the
 * current locals as events. At the start of a call, those are the arguments. */
void watch_enter(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at);

/* Writes the changes of the watched call's locals and upvalues. Call watch_variables first: a field
 * that it has reported is not reported again under a local's name. */
void watch_call(struct watch *w, lua_State *L, lua_Debug *call, const struct step_place *at);

/* Adds a function's return values to the latest event. Call it from a return hook, after
 * lua_getinfo with "r". */
void watch_results(struct watch *w, lua_State *L, lua_Debug *call);

void watch_free(struct watch *w);

#endif

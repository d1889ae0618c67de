/* steps.h - records what a script does. A step is the work of one task from waking to its next wait
 * or its end. Each becomes a line of JSON; lua/sim/diagnosis/steps.lua has the fields.
 *
 * The recorder runs no Lua code, and its memory is its own. But to see each line that runs, it
 * needs a hook, for which Lua may grow a stack sooner. A script that depends on addresses or on
 * failing allocations can notice that. Without `has_lines` there is no such hook. */
#ifndef HEARSAY_SIM_RECORDER_STEPS_H
#define HEARSAY_SIM_RECORDER_STEPS_H

#include "node/node_data.h"
#include "sim/recorder/code_lines.h"

/* The record of a cluster. Its owner fills the first five fields. */
struct steps_record {
  const int64_t *now_us;
  const uint64_t *next_id, *delivered_id; /* of messages */
  int has_lines;
  uint64_t effort; /* multiplies the limits of size and work */

  struct bytes text;
  struct code_lines code;
  uint64_t work, serial;
  /* Since when the hook is off, variables are not watched, and nothing is recorded; or 0. */
  int64_t coarse_us, blind_us, full_us;
  int has_large_tables; /* of which only a part is watched */
};

/* Begins to record a node, best before its script is loaded. `name` and `record` must outlive it. */
void steps_start(struct node *n, const char *name, struct steps_record *record);

/* Finds the variables of the loaded script, if the node is recorded. Call it before any task runs. */
void steps_note_loaded(struct node *n);

/* Call it before the node is freed. The node may be NULL, or not recorded. */
void steps_stop(struct node *n);

/* A recorded node has sent the message with this id. */
void steps_note_send(struct node *n, uint64_t id);

#endif

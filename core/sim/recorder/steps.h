/* steps.h - records what a script does, so that a story can show it. A step is the work of one task
 * from when it wakes until it waits again or ends. Each step becomes a line of JSON;
 * lua/sim/diagnosis/steps.lua describes the fields. A message that has waited at the output gate
 * gets a line of its own when it leaves, with its `ticket` and its `id`.
 *
 * The recorder runs no Lua code, and allocates its memory outside the Lua state. But to see each
 * line that runs, it needs a hook, which may make Lua grow a stack sooner. A script that depends on
 * addresses or on failing allocations can notice that. Without `has_lines` there is no such
 * hook. */
#ifndef HEARSAY_SIM_RECORDER_STEPS_H
#define HEARSAY_SIM_RECORDER_STEPS_H

#include "node/node_data.h"
#include "sim/recorder/code_lines.h"

/* The recorded steps of all nodes of a cluster. The owner sets the first five fields. */
struct steps_record {
  const int64_t *now_us;
  /* The id of the next message to be sent, and the id of the message that was delivered last. */
  const uint64_t *next_id, *delivered_id;
  bool has_lines;
  uint64_t effort; /* multiplies the limits of size and work */

  struct bytes text;
  struct code_lines code;
  uint64_t work, serial;
  /* The times at which the recorder reached its limits, each plus 1 so that 0 can mean never. From
   * `coarse_us` on, lines are not recorded. From `blind_us` on, variables are not watched. From
   * `full_us` on, nothing is recorded. */
  int64_t coarse_us, blind_us, full_us;
  bool has_large_tables; /* some table was too large to be watched completely */
};

struct steps; /* the recorder of one node */

/* Starts to record a node. Call it before the script is loaded, if possible. `name` and `record`
 * must outlive the node. Returns NULL if the record is full. */
struct steps *steps_start(struct node *n, const char *name, struct steps_record *record);

/* Finds the variables of the loaded script. Call it before any task runs. NULL is allowed. */
void steps_note_loaded(struct steps *s);

/* Takes an event of the recorded node. */
void steps_note(struct steps *s, const struct node_event *event);

/* Records that the node has sent the message with this id. */
void steps_note_send(struct steps *s, uint64_t id);

/* Stops recording, and frees the recorder. Call it before the node is freed. NULL is allowed. */
void steps_stop(struct steps *s);

#endif

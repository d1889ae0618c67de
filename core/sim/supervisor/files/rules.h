/* rules.h - the faults of the node's disk in this turn: see sim/disk/disk_rules.h. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_RULES_H
#define HEARSAY_SIM_SUPERVISOR_FILES_RULES_H

#include "sim/disk/disk_trace.h"
#include "sim/supervisor/files/tree.h"

void rules_begin_turn(struct slice rules);

int rules_exist(void);

/* Returns a path of a content, or "" if `c` is NULL or has no name. */
const char *rules_path_of(const struct content *c);

enum disk_outcome rules_look_up(const char *path, enum disk_call call);

void rules_report(const char *path, enum disk_call call, enum disk_outcome outcome);

/* Looks up the outcome of a call on a content, and reports it unless it is DISK_WORKS. */
enum disk_outcome rules_begin_call(const struct content *c, enum disk_call call);
/* Like rules_begin_call, but for a path. */
enum disk_outcome rules_begin_call_at(const char *path, enum disk_call call);

/* Adds a call to the trace of the disk, if the run is inspected. If `step` has no path, the path of
 * `c` is used. */
void rules_trace(const struct content *c, struct disk_step step);

#endif

/* rules.h - the faults of the node's disk in this turn: see disk/disk_rules.h. */
#ifndef HEARSAY_SUPERVISOR_FILES_RULES_H
#define HEARSAY_SUPERVISOR_FILES_RULES_H

#include "disk/disk_trace.h"
#include "supervisor/files/tree.h"

void rules_begin_turn(struct slice rules);

int rules_exist(void);

/* A path of a content. It is empty for NULL, and if there is none. */
const char *rules_path_of(const struct content *c);

enum disk_outcome rules_look_up(const char *path, enum disk_call call);

void rules_report(const char *path, enum disk_call call, enum disk_outcome outcome);

/* These look up the outcome of a call, and report it unless the call just works. */
enum disk_outcome rules_begin_call(const struct content *c, enum disk_call call);
enum disk_outcome rules_begin_call_at(const char *path, enum disk_call call);

/* Reports a call if the run is inspected. Without a path, it is a call to that content. */
void rules_trace(const struct content *c, struct disk_step step);

#endif

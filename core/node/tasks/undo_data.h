/* undo_data.h - what a node remembers in order to take changes back (undo.h). */
#ifndef HEARSAY_NODE_TASKS_UNDO_DATA_H
#define HEARSAY_NODE_TASKS_UNDO_DATA_H

#include <lua.h>
#include <stdint.h>

/* What the running task has done since its last wait. */
struct undo_step {
  bool has_changes;     /* it has changed an object of the library, whether kept or not */
  bool has_kept_change; /* one of those objects is kept */
  bool has_log_change;  /* it has changed a log of the script that has its own file */
  bool is_final;        /* it has done something that cannot be taken back */
  bool is_recording;    /* the change that is under way needs notes */
  bool has_failed;      /* it has ended with a bug, a limit or a refusal of the library */
  bool is_unwinding;    /* an error is on its way up, so only __close handlers still run */
  bool is_deliberate;   /* the script has chosen to fail, or has cleaned up after an earlier step */
  size_t freed_bytes;   /* what it has removed, less what it has added since: see node/intake.h */
};

struct undo_object;

/* Makes an object forget what it has remembered, after it has gone back if `is_undone`. Returns 0,
 * or -1 on out of memory. It must not raise. */
typedef int undo_ender(lua_State *L, struct undo_object *self, bool is_undone);

/* The part of a set, a dict or a log with which it takes back its own changes. */
struct undo_object {
  undo_ender *end;
  struct undo_object *next;
  uint64_t maker; /* the serial number of the request's task that has made it; or 0 */
  bool is_kept;   /* durable.keep has it, with or without a disk, so it is never collected */
  bool is_listed; /* it remembers changes, and is in the node's list */
};

struct undo {
  struct undo_step step;
  struct undo_object *objects; /* the list of those that remember changes */
  lua_State *notes;            /* its stack has the notes of the objects that are written in Lua */
  bool is_open;                /* there are such objects or notes */
  bool has_own_class;          /* the script keeps an object whose changes we cannot see */
  bool has_warned_of_log, has_reported_replay;
  uint64_t lost_serial; /* the tasks up to this one may have lost changes: see undo_to_commit */
};

#endif

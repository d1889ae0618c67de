/*
 * disk_rules.h - the rules that tell every engine which calls to a node's disk fail.
 *
 * The simulator decides on the faults (lua/sim/nemesis/disks.lua), and gives each node a list of
 * rules. An engine only classifies each call and looks it up in the rules. It reports every sync,
 * and every call whose outcome is not DISK_WORKS. tests/sim/supervisor/native/disks_spec.lua runs
 * the same cases on all engines.
 *
 * A rule consists of a digit for the enum disk_call, a digit for the enum disk_outcome, a file
 * pattern and a zero byte. A report has the same format, with the file's path as the pattern.
 */
#ifndef HEARSAY_SIM_DISK_DISK_RULES_H
#define HEARSAY_SIM_DISK_DISK_RULES_H

#include "base/bytes.h"

enum disk_call {
  DISK_OVERWRITE,
  DISK_APPEND, /* a write or an allocation that makes a file longer */
  DISK_TRUNCATE,
  DISK_SYNC,
  DISK_RENAME,
  DISK_CALLS
};

/* If several rules match a call, the outcome that comes last in this enum wins. */
enum disk_outcome {
  DISK_WORKS,
  DISK_WATCHED, /* the call works and ends the turn, so that a fault can follow at once */
  DISK_FULL,    /* in a rule, the whole disk is full: a call that needs a block gets ENOSPC */
  DISK_FAILS,   /* the call gets EIO. A write changes nothing; for a sync, see sim/disk/volume.h */
  DISK_HANGS,   /* a sync blocks until its outcome changes, and then takes its usual time */
  DISK_OUTCOMES
};

/* Returns whether a pattern matches the last components of a path. A star matches any characters
 * within one component. The empty pattern matches every path. */
bool disk_matches(const char *pattern, const char *path);

/* Returns the outcome that the rules give a call, ignoring the rules with DISK_FULL. Pass an empty
 * path for a file without a name. */
enum disk_outcome disk_look_up(struct slice rules, enum disk_call call, const char *path);

bool disk_is_full(struct slice rules);

/* Replaces the rule for a call and a pattern. Returns 0, or -1 on out of memory. */
[[nodiscard]] int disk_set_rule(struct bytes *rules, enum disk_call call, enum disk_outcome outcome,
                                const char *pattern);

/* See sim/disk/damage.h. */
enum disk_damage_kind { DISK_FLIP_BIT, DISK_CUT_FILE, DISK_REPAIR };

struct disk_damage {
  uint8_t kind;
  uint8_t mask;   /* the bit to flip */
  uint16_t file;  /* selects the file, modulo the number of files that can be damaged */
  uint32_t place; /* the offset, modulo the file's length without preallocated zeros at its end */
};

#endif

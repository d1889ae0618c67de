/* disk_rules.h - what a faulty disk does, in every engine.
 *
 * The simulator decides (lua/sim/nemesis/disks.lua), and gives each node a list of rules. An engine
 * only classifies a call, looks it up, and reports each sync and any outcome but DISK_WORKS.
 * tests/supervisor/native/disks_spec.lua runs the same cases on all engines.
 *
 * A rule is two digits, an enum disk_call and an enum disk_outcome, then a pattern of files and a
 * zero byte. A report has the same form, with the path of the file. */
#ifndef HEARSAY_DISK_DISK_RULES_H
#define HEARSAY_DISK_DISK_RULES_H

#include "base/bytes.h"

enum disk_call {
  DISK_OVERWRITE,
  DISK_APPEND, /* a write or an allocation that makes a file longer */
  DISK_TRUNCATE,
  DISK_SYNC,
  DISK_RENAME,
  DISK_CALLS
};

/* Where several rules match, the last of these wins. */
enum disk_outcome {
  DISK_WORKS,
  DISK_WATCHED, /* it works, and the turn ends, so that a fault can strike right then */
  DISK_FULL,    /* as a rule: the whole disk is full. A call that needs a block gets ENOSPC */
  DISK_FAILS,   /* EIO. A write changes nothing; disk/volume.h says what a sync does */
  DISK_HANGS,   /* a sync waits until it has another outcome, and then takes its usual time */
  DISK_OUTCOMES
};

/* Whether a pattern matches the last names of a path. A star stands for any part of one name. The
 * empty pattern matches every path. */
int disk_matches(const char *pattern, const char *path);

/* The outcome of a call, but never DISK_FULL. The path is empty for a file without a name. */
enum disk_outcome disk_look_up(struct slice rules, enum disk_call call, const char *path);

int disk_is_full(struct slice rules);

/* Replaces the rule for a call and a pattern. Returns 0, or -1 on out of memory. */
int disk_set_rule(struct bytes *rules, enum disk_call call, enum disk_outcome outcome,
                  const char *pattern);

/* See disk/damage.h. */
enum disk_damage_kind { DISK_FLIP_BIT, DISK_CUT_FILE, DISK_REPAIR };

struct disk_damage {
  uint8_t kind;
  uint8_t mask;   /* the bit to flip */
  uint16_t file;  /* modulo the number of files that it may strike */
  uint32_t place; /* modulo the length of that file, without preallocated zeros at its end */
};

#endif

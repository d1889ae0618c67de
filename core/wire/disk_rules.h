/* disk_rules.h - what a faulty disk does, in every engine.
 *
 * The simulator decides (lua/sim/nemesis/disks.lua), and gives each node a table with an outcome for
 * each kind of call. An engine only classifies a call, looks it up, and reports any outcome but
 * DISK_WORKS. tests/native/disks_spec.lua runs the same cases on all engines. */
#ifndef HEARSAY_WIRE_DISK_RULES_H
#define HEARSAY_WIRE_DISK_RULES_H

#include <stdint.h>

enum disk_call {
  DISK_OVERWRITE,
  DISK_APPEND, /* a write or an allocation that makes a file longer */
  DISK_TRUNCATE,
  DISK_SYNC,
  DISK_RENAME,
  DISK_CALLS
};

enum disk_outcome {
  DISK_WORKS,
  DISK_WATCHED, /* it works, and the turn ends, so that a fault can strike right then */
  DISK_FULL,    /* a write fails with ENOSPC, and changes nothing */

  /* EIO. A write changes nothing. A sync discards the file's unsynced writes but keeps its size, so
   * appended bytes read as zeros. */
  DISK_FAILS,

  DISK_HANGS, /* a sync waits until the table has another outcome, and then takes its usual time */
  DISK_OUTCOMES
};

struct disk_rules {
  uint8_t outcomes[sizeof(int64_t)]; /* an enum disk_outcome for each enum disk_call */
};

/* Damage strikes a file that was synced and is not empty. First all changes become durable, and the
 * previous damage is repaired. A repair succeeds if the flipped byte, or the length of the cut file,
 * is still as the damage left it. */
enum disk_damage_kind { DISK_FLIP_BIT, DISK_CUT_FILE, DISK_REPAIR };

struct disk_damage {
  uint8_t kind;
  uint8_t mask;   /* the bit to flip */
  uint16_t file;  /* modulo the number of such files */
  uint32_t place; /* modulo the length of that file, without preallocated zeros at its end */
};

#endif

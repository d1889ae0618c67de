/* declaration_kinds.h - the table of all typed facts that a node can report (declaration.h). The
 * node, its library, the simulator and the live host all use this table. To add a kind, add its row
 * to declaration_kinds.c, and read it with world:declarations or in lua/live/program.lua. */
#ifndef HEARSAY_NODE_DECLARATION_KINDS_H
#define HEARSAY_NODE_DECLARATION_KINDS_H

#include "base/bytes.h"

enum field_type { FIELD_TEXT, FIELD_INTEGER, FIELD_FLAG, FIELD_TEXTS };

enum field_role {
  FIELD_OPTIONAL = 1,
  /* The simulator keeps one fact for each combination of the kind's key fields. */
  FIELD_KEY = 2
};

struct declaration_field {
  const char *name; /* NULL after the last field of a kind */
  enum field_type type;
  unsigned role; /* a set of enum field_role */
};

enum declaration_use {
  FOR_SIMULATOR = 1, /* it keeps the first fact of each key from any node, and counts the others */
  FOR_LIVE_HOST = 2, /* it reads each fact as it comes */
  /* The simulator keeps each node's latest fact of each key instead, until that node restarts. */
  AS_STATE = 4
};

enum { DECLARATION_MAX_FIELDS = 6 };

struct declaration_kind {
  const char *name; /* NULL ends the table */
  unsigned use;     /* a set of enum declaration_use */
  struct declaration_field fields[DECLARATION_MAX_FIELDS + 1];
};

/* The rows of the kinds that C code reports. The other rows follow them. */
enum declaration_row {
  DECLARE_DISK,
  DECLARE_TOPOLOGY,
  DECLARE_PROBLEM,
  DECLARE_SCRIPT_ERROR,
  DECLARE_OPEN_LOG,
  DECLARE_TAKES_DRAIN,
  DECLARE_OVERLOAD,
  DECLARE_END_OF_OVERLOAD,
  DECLARE_TAKES_POKES,
  DECLARE_SYNC_AGE,
  DECLARE_FULL_MEMORY,
  DECLARE_TOO_MANY_TASKS
};

extern const struct declaration_kind declaration_kinds[];

/* Returns the kind with this name, or NULL. */
const struct declaration_kind *declaration_kind_named(struct slice name);

#endif

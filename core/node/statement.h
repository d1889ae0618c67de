/* statement.h - something that a node says about itself, for a simulator to check.
 *
 * A script makes statements with node.claim and its relatives. Any other program writes a line to
 * its diagnostics, which may have a prefix such as a time and a source line:
 *
 *     hearsay: claim SUBJECT = VALUE     no node ever gives this subject another value
 *     hearsay: always SUBJECT = false    this must always hold, and does not
 *     hearsay: sometimes SUBJECT = true  this should happen in some runs, and just did
 *     hearsay: try SUBJECT = A,B,C       these values of a parameter are worth trying
 *     hearsay: has disk = true           the node keeps its state on disk, and survives a kill
 *     hearsay: has topology = NAME       the node sends along this built-in graph
 *     hearsay: measure SUBJECT = 12.5    one more number of this measure */
#ifndef HEARSAY_NODE_STATEMENT_H
#define HEARSAY_NODE_STATEMENT_H

#include "base/bytes.h"

/* The simulator sets this environment variable for the processes that it starts. */
#define STATEMENT_VARIABLE "HEARSAY_FACTS"

/* ./live sets this one. It reads only the measures. */
#define MEASURES_VARIABLE "HEARSAY_MEASURES"

enum statement_kind {
  STATEMENT_CLAIM,
  STATEMENT_ALWAYS,
  STATEMENT_SOMETIMES,
  STATEMENT_TRY,
  STATEMENT_HAS,
  STATEMENT_MEASURE,
  STATEMENT_KINDS
};

extern const char *const statement_names[STATEMENT_KINDS];

struct statement {
  enum statement_kind kind;
  struct slice subject;
  struct slice value; /* of always and sometimes: "true" or "false", and then any details */
  struct slice file;  /* of the source code; may be empty */
  int line;
};

/* Whether the condition of an always or a sometimes is true. */
int statement_holds(const struct statement *s);

/* Finds a statement in a line. Returns 1 with `s` pointing into the line, or 0 if it has none. */
int statement_read(struct statement *s, struct slice line);

/* Appends the line of a statement, without newline. Returns 0, or -1 on out of memory. */
int statement_write(const struct statement *s, struct bytes *to);

#endif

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
 *     hearsay: measure SUBJECT = 12.5    one more number of this measure
 *
 * A script that runs as a process sends both its statements and its log through stderr, since only
 * that pipe passes through wrappers and engines. Control bytes keep the two apart:
 *
 *     FILE:LINE: <RS>hearsay: KIND SUBJECT<US> = VALUE    a record: a statement, never in the log
 *     ..<US>hearsay: ..                                   text of the log, never a statement */
#ifndef HEARSAY_NODE_STATEMENT_H
#define HEARSAY_NODE_STATEMENT_H

#include "base/bytes.h"

#define STATEMENT_MARKER "hearsay: "

/* The simulator sets this environment variable for the processes that it starts. */
#define STATEMENT_VARIABLE "HEARSAY_FACTS"

/* ./live sets this variable instead. It reads only the measures and the declarations. */
#define MEASURES_VARIABLE "HEARSAY_MEASURES"

enum statement_kind {
  STATEMENT_CLAIM,
  STATEMENT_ALWAYS,
  STATEMENT_SOMETIMES,
  STATEMENT_TRY,
  STATEMENT_HAS,
  STATEMENT_MEASURE,
  /* The kinds from here on come only in records. */
  STATEMENT_FACT,    /* carries a declaration (declaration.h) */
  STATEMENT_STATE,   /* the same, for one that replaces the node's earlier one of that subject */
  STATEMENT_REPLICA, /* claims the value's first word; the rest is a note in JSON */
  STATEMENT_STORED,  /* this node has stored the subject on disk, up to the value */
  /* The value is a number and a node, which must have stated that it stored that much. */
  STATEMENT_COUNTED,
  STATEMENT_KINDS
};

extern const char *const statement_names[STATEMENT_KINDS];

struct statement {
  enum statement_kind kind;
  struct slice subject;
  struct slice value; /* for always and sometimes: "true" or "false", then details */
  struct slice file;  /* the source file; may be empty */
  int line;
};

/* Returns whether the condition of an "always", "sometimes" or "has" statement is true. */
bool statement_holds(const struct statement *s);

/* Finds a statement in a plain line. Returns 1 with `s` pointing into the line, or 0 if it has
 * none. */
int statement_read(struct statement *s, struct slice line);

/* A parsed line of a process's stderr. Its slices point into that line. */
struct diagnostic {
  bool has_statement, has_text; /* a plain line may have both */
  struct statement statement;
  struct slice text[2]; /* the two parts of the line around the byte that marks it as text */
};

struct diagnostic statement_receive(struct slice line);

/* Appends the record of a statement, without newline. Returns 0, or -1 on out of memory. */
[[nodiscard]] int statement_write(const struct statement *s, struct bytes *to);

/* Appends lines of a log, escaped so that statement_receive finds no statement in them. Returns 0,
 * or -1 on out of memory. */
[[nodiscard]] int statement_write_text(struct slice text, struct bytes *to);

#endif

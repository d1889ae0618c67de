/* declaration.h - a typed fact that a node reports to the simulator or to the live host, such as
 * "this part does not serve". It has a kind from declaration_kinds.h, and that kind's fields.
 *
 * A declaration travels as a statement (statement.h), so it also passes through a process's stderr.
 * The statement's subject is "KIND:HASH", with a hash of the key fields, and its value has all
 * fields as a JSON object. bind/declarations.c converts declarations to and from Lua's tables. */
#ifndef HEARSAY_NODE_DECLARATION_H
#define HEARSAY_NODE_DECLARATION_H

#include "node/declaration_kinds.h"
#include "node/statement.h"

#include <stdint.h>

/* The value of a field. A zeroed struct leaves an optional field out. */
struct field_value {
  bool is_given;
  struct slice text; /* for FIELD_TEXTS, the list as JSON */
  int64_t number;    /* for FIELD_FLAG, 0 or 1 */
};

struct declaration {
  const struct declaration_kind *kind;
  struct field_value fields[DECLARATION_MAX_FIELDS]; /* in the order of the kind's fields */
};

/* A pointer to a declaration of the kind in this row, with these values. */
#define DECLARATION(row, ...) (&(struct declaration){&declaration_kinds[row], {__VA_ARGS__}})

static inline struct field_value field_text(struct slice text)
{
  return (struct field_value){.is_given = true, .text = text};
}

static inline struct field_value field_number(int64_t number)
{
  return (struct field_value){.is_given = true, .number = number};
}

/* Fills `s` with the statement that carries a declaration. Its slices point into `room`, which must
 * be empty, and which the caller frees. Returns 0, or -1 on out of memory. */
[[nodiscard]] int declaration_write(const struct declaration *d, struct statement *s,
                                    struct bytes *room);

/* Returns the kind of the declaration that a statement carries, or NULL if it carries none. */
const struct declaration_kind *declaration_kind_of(const struct statement *s);

/* Returns whether a statement of a declaration has this kind, without a search of the table. */
bool declaration_is_of(const struct statement *s, const struct declaration_kind *kind);

/* Fills `d` from a "has" statement, which is how other programs declare something. `d` then points
 * into that statement's text. Returns false if no kind has its subject. */
bool declaration_from_has(struct declaration *d, const struct statement *s);

#endif

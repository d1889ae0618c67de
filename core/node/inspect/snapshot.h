/* snapshot.h - a bounded copy of a Lua value, outside of Lua. It can be printed, and compared with
 * a later one. Unless the context has `calls_tostring`, taking it calls no metamethod and allocates
 * nothing in the state.
 *
 * A table is data, unless it is one of our modules or its metatable has `__hearsay_data = false`.
 * The library's protocols declare that, and then only their sets and logs are copied. */
#ifndef HEARSAY_NODE_INSPECT_SNAPSHOT_H
#define HEARSAY_NODE_INSPECT_SNAPSHOT_H

#include "node/node_data.h"

enum { SNAPSHOT_DEPTH = 8, SNAPSHOT_SLOTS = 2 * SNAPSHOT_DEPTH + 8 };

enum snapshot_type {
  SNAPSHOT_INTEGER,
  SNAPSHOT_FLOAT,
  SNAPSHOT_STRING,
  SNAPSHOT_WORDS, /* its text is printed as it is, such as "true" or JSON */
  SNAPSHOT_CODE,  /* a function, a module, or an object of the library that is no plain data */
  SNAPSHOT_TABLE,
  SNAPSHOT_SET, /* its children are its newest values, by their numbers */
  SNAPSHOT_LOG  /* its children are its keys */
};

struct snapshot_atom {
  uint64_t bits;  /* the number, the hash of the text, or the address */
  uint32_t start; /* of its text in `texts` */
  uint16_t length;
  uint8_t type, is_cut; /* a text or a table has more than the snapshot */
};

struct snapshot_entry {
  struct snapshot_atom key, value;
  uint32_t span;  /* entries from this one to its last descendant */
  uint32_t count; /* of its fields or values. Of a table that is cut, at least so many */
};

/* All zeroes is empty. */
struct snapshot {
  struct bytes entries; /* of struct snapshot_entry, each before its children */
  struct bytes texts;
  int is_partial; /* a table was too large or too deep */
};

/* What all snapshots of one node share. */
struct snapshot_context {
  struct node *node;
  struct map modules;  /* addresses of the tables that count as code */
  struct map classes;  /* by the address of a metatable: what its objects are */
  uint64_t work;       /* entries visited so far */
  int depth;           /* at most SNAPSHOT_DEPTH; each level less needs two slots less */
  int opens_protocols; /* it treats their objects as data */
  int calls_tostring;  /* a table with the script's __tostring is copied as the text it returns */
  int is_thorough;     /* it counts the fields of large tables, and keeps more of strings */
};

/* Both need SNAPSHOT_SLOTS free slots. They return 0, or -1 on out of memory. */
int snapshot_context_init(struct snapshot_context *c, struct node *n, lua_State *L);

/* Replaces `s` by a copy of the value at the top. */
int snapshot_take(struct snapshot *s, struct snapshot_context *c, lua_State *L);

/* Whether the value at the top is a function or one of our modules, which never hold data. */
int snapshot_has_no_data(const struct snapshot_context *c, lua_State *L);

/* Whether a snapshot is of code, which is not worth showing: a value that can hold no data, an
 * object of the library, or a class or module of the script that has only functions so far. */
int snapshot_is_code(const struct snapshot *s);

/* Whether it has exactly the fields of the message that a handler gets. */
int snapshot_is_message(const struct snapshot *s);

/* As lua_getfield on the table at the top, but raw, and it makes no string. */
int snapshot_push_field(lua_State *L, const char *name);

void snapshot_context_free(struct snapshot_context *c);
void snapshot_free(struct snapshot *s);

static inline const struct snapshot_entry *snapshot_root(const struct snapshot *s)
{
  return (const void *)s->entries.data;
}

/* --- snapshot_text.c. These append printable text, and return 0 or -1 ------------------------- */

/* A value as Lua would write it, with sorted keys. Tables are cut after about `max_bytes`. */
int snapshot_print(const struct snapshot *s, const struct snapshot_entry *e, size_t max_bytes,
                   struct bytes *to);

/* The same for the whole value, with up to `max_fields` of each table. */
int snapshot_print_root(const struct snapshot *s, size_t max_bytes, size_t max_fields,
                        struct bytes *to);

/* The key of an entry as an index: .name, ["n1"] or [7]. */
int snapshot_print_index(const struct snapshot *s, const struct snapshot_entry *e,
                         struct bytes *to);

#endif

/*
 * snapshot.h - makes a copy of a Lua value, of limited size, outside Lua's memory. A snapshot can
 * be printed, and compared with a later snapshot. Unless the context has `calls_tostring`, taking a
 * snapshot calls no metamethod and allocates nothing in the Lua state.
 *
 * A table counts as data unless it is one of our modules, or its metatable has `__hearsay_data =
 * false`. The library's protocols set that field, so only their sets and logs are copied. For a
 * dict, it is the name of the field with its items (bind/dict.c), which are copied. The value
 * true changes nothing here, but any value keeps the JSON encoder from sending the table's fields.
 * A crdt.map is known by its `__name`, and its entries are copied (map_entries.h).
 */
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
  uint32_t start; /* the offset of its text in `texts` */
  uint16_t length;
  uint8_t type, is_cut; /* is_cut: the snapshot has only a part of the text or table */
};

struct snapshot_entry {
  struct snapshot_atom key, value;
  uint32_t span;  /* the number of entries in its subtree, including itself */
  uint32_t count; /* its number of fields or values; a lower bound if it is cut */
};

/* A zero-initialised snapshot is empty. */
struct snapshot {
  struct bytes entries; /* an array of struct snapshot_entry, in pre-order */
  struct bytes texts;
  bool is_partial; /* a table was too large or too deep */
};

/* The settings and caches that all snapshots of one node share. */
struct snapshot_context {
  struct node *node;
  struct map modules;  /* addresses of the tables that count as code */
  struct map classes;  /* caches the class of userdata, by the metatable's address */
  uint64_t work;       /* entries visited so far */
  int depth;           /* at most SNAPSHOT_DEPTH; each level needs two stack slots */
  int opens_protocols; /* whether the objects of protocols are copied as data */
  bool calls_tostring; /* whether a table with the script's __tostring is copied as its text */
  bool is_thorough;    /* whether to count all fields of large tables, and keep longer strings */
};

/* Initializes a context. It needs SNAPSHOT_SLOTS free stack slots. Returns 0, or -1 on out of
 * memory. */
[[nodiscard]] int snapshot_context_init(struct snapshot_context *c, struct node *n, lua_State *L);

/* Replaces `s` by a copy of the value at the top of the stack. It needs SNAPSHOT_SLOTS free stack
 * slots. Returns 0, or -1 on out of memory. */
[[nodiscard]] int snapshot_take(struct snapshot *s, struct snapshot_context *c, lua_State *L);

/* Returns whether the value at the top of the stack is a function or one of our modules. Such
 * values never hold data. */
bool snapshot_has_no_data(const struct snapshot_context *c, lua_State *L);

/* Returns whether a snapshot shows only code, which is not worth printing: a function, an object of
 * the library, or a script's class or module that has only functions so far. */
bool snapshot_is_code(const struct snapshot *s);

/* Returns whether a snapshot has exactly the fields of a message: src, dest and body. */
bool snapshot_is_message(const struct snapshot *s);

void snapshot_context_free(struct snapshot_context *c);
void snapshot_free(struct snapshot *s);

static inline const struct snapshot_entry *snapshot_root(const struct snapshot *s)
{
  return (const void *)s->entries.data;
}

/* --- snapshot_text.c. These append printable text, and return 0 or -1 ------------------------- */

/* Appends a value in Lua's syntax, with sorted keys. Tables are truncated after about
 * `max_bytes`. */
int snapshot_print(const struct snapshot *s, const struct snapshot_entry *e, size_t max_bytes,
                   struct bytes *to);

/* As snapshot_print, for the snapshot's root, with up to `max_fields` fields of each table. */
int snapshot_print_root(const struct snapshot *s, size_t max_bytes, size_t max_fields,
                        struct bytes *to);

/* Appends the key of an entry as an index: .name, ["n1"] or [7]. */
int snapshot_print_index(const struct snapshot *s, const struct snapshot_entry *e,
                         struct bytes *to);

#endif

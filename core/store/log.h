/* log.h - append-only logs, one for each key. An offset holds at most one value, which
 * never changes. Offsets may be sparse, and entries may come in any order. Each key has a committed
 * offset and a start offset, which only grow. Entries below the start are removed.
 *
 * A key is any bytes. A value is JSON text, encoded so that equal values have equal texts.
 *
 * Cost: finding a key is O(1), appending amortised O(1). An insert in the middle moves one block
 * (entries.h). An entry takes its text and 17 bytes; with a store, only its place (places.h).
 * Logs belong to one thread at a time. */
#ifndef HEARSAY_STORE_LOG_H
#define HEARSAY_STORE_LOG_H

#include "base/bytes.h"
#include "store/entries.h"
#include "store/places.h"

#include <stddef.h>
#include <stdint.h>

/* The highest offset. Its successor must fit an int64_t too. */
#define LOG_OFFSET_MAX (INT64_MAX - 1)

/* The errors that the functions below return. */
enum log_failure {
  LOG_NO_MEMORY = -1,  /* no entry or offset has changed */
  LOG_CONFLICT = -2,   /* the offset holds another value */
  LOG_FULL = -3,       /* the last offset is LOG_OFFSET_MAX */
  LOG_UNREADABLE = -4, /* the store cannot read a value */
  LOG_TOO_LARGE = -5   /* a read would exceed the store's max_bytes */
};

/* A change of the logs. */
enum log_kind {
  LOG_ENTRY = 1,  /* `value` is at `offset` of the key */
  LOG_COMMIT = 2, /* `offset` is committed for the key */
  LOG_START = 3   /* the key starts at `offset` */
};

struct log_record {
  enum log_kind kind;
  int64_t offset;
  struct slice key, value;
};

struct log;

/* Makes logs without keys. Returns NULL on out of memory. */
struct log *log_new(void);
void log_free(struct log *l); /* NULL is allowed */

/* Puts a value at the next free offset of the key, from 0. Returns the offset, LOG_NO_MEMORY or
 * LOG_FULL. */
int64_t log_append(struct log *l, struct slice key, struct slice value);

/* Puts a value at an offset in 0 .. LOG_OFFSET_MAX. Returns 1 if it is new, 0 if an equal one was
 * there or the offset is below the start, LOG_NO_MEMORY, LOG_CONFLICT or LOG_UNREADABLE. */
int log_insert(struct log *l, struct slice key, int64_t offset, struct slice value);

/* These raise the committed or the start offset of a key, and return it, or LOG_NO_MEMORY. If the
 * start is beyond the last entry, the next append goes there. */
int64_t log_commit(struct log *l, struct slice key, int64_t offset);
int64_t log_trim(struct log *l, struct slice key, int64_t start);

/* Registers a function to call after each change. It is not called if nothing has changed. */
void log_watch(struct log *l, void (*changed)(void *ctx), void *ctx);

/* --- going back, for logs without a store --------------------------------------- */

/* Begins to remember the changes. A trim then copies the entries that it removes. */
void log_begin(struct log *l);

/* Stops that, and takes those changes back if `is_undone`. Returns 0; or -1 on out of memory, and
 * then some trimmed entries are lost. */
[[nodiscard]] int log_end(struct log *l, bool is_undone);

/* --- values outside of memory --------------------------------------------------- */

struct log_store {
  /* Makes sure that the next write succeeds, if its key and value have so many bytes together.
   * Returns 0, or -1 on out of memory. */
  int (*reserve)(struct log_store *self, size_t bytes);

  /* Stores a change. An entry comes with its place, which gets the position. */
  void (*write)(struct log_store *self, const struct log_record *r, struct place *place);

  /* Finds the value of the first of `count` places. The others will be read next. The value is valid
   * until the next call of the store. Returns 0 or -1. */
  int (*read)(struct log_store *self, struct slice key, const struct place *places, size_t count,
              struct slice *value);

  size_t max_bytes; /* of the text of one read */
};

/* Makes empty logs keep their values in a store. The functions of this section need one. */
void log_use_store(struct log *l, struct log_store *store);

/* Replays a change that the store has already. `place` becomes that of a new entry, or NULL.
 * Returns a log_failure, or a number >= 0. */
int64_t log_restore(struct log *l, const struct log_record *r, struct place **place);

/* Whether an earlier change still counts. `place` becomes that of such an entry, or NULL. */
int log_needs(const struct log *l, const struct log_record *r, struct place **place);

/* All changes that still count. O(1). */
struct log_live {
  uint64_t records;
  uint64_t bytes; /* of their keys and values */
};

struct log_live log_live(const struct log *l);

/* The same for the entries of one key. O(1). */
struct log_live log_live_entries(const struct log *l, struct slice key);

/* --- reading ------------------------------------------------------------------- */

/* The state of a key. */
struct log_key {
  int64_t last;      /* the highest offset, or start - 1 if it has no entries */
  int64_t committed; /* -1: none */
  int64_t start;
  size_t count; /* of its entries */
};

struct log_key log_key(const struct log *l, struct slice name);

/* Whether a key has an entry below an offset. */
int log_has_below(const struct log *l, struct slice key, int64_t offset);

/* The number of entries of all keys. */
size_t log_total(const struct log *l);

/* The first entries with from <= offset < below, at most `max`. Their text has at most `max_bytes`,
 * unless it is that of one entry. */
struct log_query {
  int64_t from, below;
  size_t max, max_bytes;
};

/* Finds entries of a key. Those of several blocks are joined in `text`, which must be empty. `out`
 * is valid until the log or `text` changes. Returns 0, or a log_failure. */
int log_read(const struct log *l, struct slice key, struct log_query query, struct bytes *text,
             struct entries_range *out);

/* The number of keys, and all of them in byte order, valid until log_free. */
size_t log_key_count(const struct log *l);
void log_keys(const struct log *l, struct slice *out);

/* About the length of all keys and entries as JSON, without a store. O(1). */
size_t log_text_bytes(const struct log *l);

/* The memory in use. O(1). */
size_t log_bytes(const struct log *l);

#endif

/* log.h - append-only logs in memory, one for each key. An offset holds at most one value, which
 * never changes. Offsets may be sparse, and entries may come in any order. Each key has a committed
 * offset and a start offset, which only grow. Entries below the start are removed.
 *
 * A key is any bytes. A value is JSON text, encoded so that equal values have equal texts.
 *
 * Cost: finding a key is O(1), appending amortised O(1). An insert in the middle moves one block
 * (entries.h). An entry takes its text and 17 bytes. Logs belong to one thread at a time. */
#ifndef HEARSAY_STORE_LOG_H
#define HEARSAY_STORE_LOG_H

#include "base/bytes.h"
#include "store/entries.h"

#include <stddef.h>
#include <stdint.h>

/* The highest offset. Its successor must fit an int64_t too. */
#define LOG_OFFSET_MAX (INT64_MAX - 1)

/* The errors that the functions below return. */
enum log_failure {
  LOG_NO_MEMORY = -1, /* no entry or offset has changed */
  LOG_CONFLICT = -2,  /* the offset holds another value */
  LOG_FULL = -3       /* the last offset is LOG_OFFSET_MAX */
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
 * there or the offset is below the start, LOG_NO_MEMORY or LOG_CONFLICT. */
int log_insert(struct log *l, struct slice key, int64_t offset, struct slice value);

/* These raise the committed or the start offset of a key, and return it, or LOG_NO_MEMORY. If the
 * start is beyond the last entry, the next append goes there. */
int64_t log_commit(struct log *l, struct slice key, int64_t offset);
int64_t log_trim(struct log *l, struct slice key, int64_t start);

/* Replays a change. Returns a log_failure, or a number >= 0. */
int64_t log_apply(struct log *l, const struct log_record *r);

/* Registers a function to call after each change. It is not called if nothing has changed. */
void log_watch(struct log *l, void (*changed)(void *ctx, const struct log_record *r), void *ctx);

/* Calls `take` with records that rebuild these logs. Stops at the first result other than 0, and
 * returns it. */
int log_each(const struct log *l, int (*take)(void *ctx, const struct log_record *r), void *ctx);

/* --- reading ------------------------------------------------------------------- */

/* The state of a key. */
struct log_key {
  int64_t last;      /* the highest offset, or start - 1 if it has no entries */
  int64_t committed; /* -1: none */
  int64_t start;
  size_t count; /* of its entries */
};

struct log_key log_key(const struct log *l, struct slice name);

/* The number of entries of all keys. */
size_t log_total(const struct log *l);

/* The first entries with from <= offset < below, at most `max`. Their text has at most `max_bytes`,
 * unless it is that of one entry. */
struct log_query {
  int64_t from, below;
  size_t max, max_bytes;
};

/* Finds entries of a key. Those of several blocks are joined in `text`, which must be empty. `out`
 * is valid until the log or `text` changes. Returns 0, or LOG_NO_MEMORY. */
int log_read(const struct log *l, struct slice key, struct log_query query, struct bytes *text,
             struct entries_range *out);

/* The number of keys, and all of them in byte order, valid until log_free. */
size_t log_key_count(const struct log *l);
void log_keys(const struct log *l, struct slice *out);

/* The memory in use. O(1). */
size_t log_bytes(const struct log *l);

#endif

/* seen.h - the set of JSON values that a node has seen, in the order in which it saw them. Nothing
 * is removed, so the number of values is also the set's version. The values since any version are
 * one piece of text.
 *
 * A value is an int64 or JSON text, encoded so that equal values have equal texts: 1, 1.0 and "1"
 * are three values. Text that is an integer is the same value as that integer.
 *
 * Cost: add and has are O(1), plus the length of a text. An integer of seven digits takes 35 to 45
 * bytes, and an empty set 0.5 KB. A set belongs to one thread at a time. */
#ifndef HEARSAY_STORE_SEEN_H
#define HEARSAY_STORE_SEEN_H

#include "base/bytes.h"

#include <stddef.h>
#include <stdint.h>

struct seen;

/* An empty set, or NULL on out of memory. */
struct seen *seen_new(void);
void seen_free(struct seen *s); /* NULL is allowed */

/* The memory in use. O(1). */
size_t seen_bytes(const struct seen *s);

/* Adds a value. Returns 1 if it is new, 0 if it was there, -1 on out of memory, and then the set is
 * unchanged. The text must not be empty nor lie in this set's own text. */
[[nodiscard]] int seen_add_int(struct seen *s, int64_t value);
[[nodiscard]] int seen_add_text(struct seen *s, struct slice text);

/* Removes the newest values, so that `count` remain. No summary may include the removed ones. */
void seen_truncate(struct seen *s, size_t count);

/* Whether the set has the value: 1 or 0. */
int seen_has_int(const struct seen *s, int64_t value);
int seen_has_text(const struct seen *s, struct slice text);

/* The number of values, which is the version too. */
size_t seen_count(const struct seen *s);

/* The values added after a version, as JSON text without brackets: 5,"a",7. Version 0 gives all
 * values. Valid until the next add. O(1). */
struct slice seen_since(const struct seen *s, size_t version);

/* As seen_since, but only the first values that fit `max_bytes`, and at least one if there is any.
 * Writes their number. O(log(number of values)). */
struct slice seen_since_within(const struct seen *s, size_t version, size_t max_bytes,
                               size_t *count);

/* The text of value number `index`, from 0 and below the count. Valid until the next add. O(1). */
struct slice seen_value(const struct seen *s, size_t index);

/* -- Digests let two nodes find where their sets differ.
 *
 * Values are spread over buckets by their hash. The digest of a bucket is a sum over its values, so
 * equal sets have equal digests, on every machine. Two buckets that are not equal have equal
 * digests with a probability of at most 2^-55, as long as nobody chooses values for their
 * hashes. */

/* The most buckets; any power of two up to it will do. */
#define SEEN_BUCKETS 256

/* Writes `bucket_count` digests to `out`. O(SEEN_BUCKETS), since the sums are kept up to date. */
void seen_digest(const struct seen *s, size_t bucket_count, uint64_t *out);

/* Appends our values in the buckets whose digest is not `theirs[bucket]`, in the form of
 * seen_since, and writes their number. Returns 0, or -1 on out of memory, and then `out` is as it
 * was. O(1) when the digests are equal, or else O(number of values). */
[[nodiscard]] int seen_difference(const struct seen *s, size_t bucket_count, const uint64_t *theirs,
                                  struct bytes *out, size_t *count);

/* -- Ranges of hashes, by which backlog.h compares two sets.
 *
 * Range 1 has all values. The halves of range r are 2r and 2r + 1.
 *
 * A summary knows a value by its fingerprint, a second hash of 64 bits, so it tells values with one
 * hash apart. Finding two values with one fingerprint takes a search of about 2^32 values. A set
 * that has been summarized needs 8 more bytes for each value. */

/* All ranges are below this number. */
#define SEEN_RANGES ((uint64_t)1 << 49)

/* Equal for equal sets of values, on every machine. */
struct seen_summary {
  uint64_t count;
  uint64_t sum;   /* of the fingerprints */
  uint64_t check; /* 48 bits of the sum of their hashes */
};

void seen_summary_add(struct seen_summary *summary, uint64_t fingerprint);

/* Calls `visit` for each value in a range. O(number of those values). */
void seen_visit(const struct seen *s, uint64_t range,
                void (*visit)(void *context, size_t index, uint64_t fingerprint), void *context);

/* O(values in the range). A large set caches the summaries of its buckets, so a range of whole
 * buckets costs only the values that were added since the last call. */
struct seen_summary seen_summarize(struct seen *s, uint64_t range);

#endif

/* backlog.h - the values of a seen-set that one peer may still lack.
 *
 * At first that is all values, also those that are added later. Values leave the backlog when the
 * caller drops them, or when a comparison finds that the peer has them. It takes one bit for each
 * value from the oldest missing one to the newest dropped one.
 *
 * A comparison reconciles the sets by ranges of hashes (A. Meyer, Range-Based Set Reconciliation,
 * 2023). The peer keeps no state: it only returns the summaries of the ranges that it is asked for.
 * A range in which the summaries differ is split, until one of these holds:
 *
 *   - The sets differ in one value. The difference of the sums is then that value's fingerprint,
 *     so the splitting stops much earlier than with plain checksums.
 *   - Sending all our values of the range costs less than further summaries.
 *
 * So d differences cost about 3d summaries, whatever the size of the sets. A rateless code (Yang,
 * Gilad and Alizadeh, 2024) needs half as many, but passes over the whole set about 2 ln(d) times,
 * and both sides must keep its state between messages. Both sets may grow during a comparison. */
#ifndef HEARSAY_STORE_BACKLOG_H
#define HEARSAY_STORE_BACKLOG_H

#include "store/seen.h"

/* All zeros is a new backlog. Versions and indexes are those of one set. */
struct backlog {
  size_t first;         /* all values below this index are dropped; a multiple of 8 */
  struct bytes dropped; /* a bit for each value from `first` on; absent bits are 0 */
  size_t compared;      /* the version at which the open comparison began; else 0 */
  struct bytes lacking; /* a bit for each value that the comparison has found missing */
};

void backlog_free(struct backlog *b);

/* The memory in use. O(1). */
size_t backlog_bytes(const struct backlog *b);

/* Drops the values with indexes in [from, to). Returns 0, or -1 on out of memory. */
int backlog_drop(struct backlog *b, size_t from, size_t to);

/* The lowest index from `from` on that is not dropped; the set may not have that value yet. */
size_t backlog_next(const struct backlog *b, size_t from);

/* Appends missing values from index `*index` on, in the form of seen_since: as many as fit
 * `max_bytes`, and at least one if there is any. Moves `*index` behind the last one, and writes
 * their number. Returns 0, or -1 on out of memory. */
int backlog_take(const struct backlog *b, const struct seen *s, size_t max_bytes, size_t *index,
                 struct bytes *out, size_t *count);

/* Begins a comparison of the set's present values, and abandons an open one. */
void backlog_begin(struct backlog *b, const struct seen *s);

/* Compares one range with the peer's summary of it. Returns 0 if that settles the range, or -1 on
 * out of memory. Else it returns n, and the 2^n ranges from `range << n` on must be compared. */
int backlog_compare(struct backlog *b, struct seen *s, uint64_t range,
                    const struct seen_summary *theirs);

/* Drops the compared values that were not found missing. Call it only when settled ranges cover all
 * hashes. Returns 0, or -1 on out of memory. */
int backlog_finish(struct backlog *b);

#endif

/* backlog.h - the values of a seen-set that one peer may still lack.
 *
 * At first the backlog holds all values, including those that are added later. A value leaves the
 * backlog when the caller drops it, or when a comparison finds that the peer has it. The backlog
 * needs one bit for each value from the oldest missing value to the newest dropped value.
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

/* A zero-initialised struct is a new backlog. Always use a backlog with the same set, since it
 * stores that set's versions and indexes. */
struct backlog {
  size_t first;         /* all values below this index are dropped; a multiple of 8 */
  struct bytes dropped; /* a bit for each value from `first` on; absent bits are 0 */
  size_t compared;      /* the version at which the current comparison began, or 0 */
  struct bytes lacking; /* a bit for each value that the comparison has found missing */
};

void backlog_free(struct backlog *b);

/* Returns the bytes of memory that the backlog uses. O(1). */
size_t backlog_bytes(const struct backlog *b);

/* Drops the values with indexes in [from, to). Returns 0, or -1 on out of memory. */
[[nodiscard]] int backlog_drop(struct backlog *b, size_t from, size_t to);

/* Returns the first index at or after `from` that is not dropped. That index may be past the end of
 * the set. */
size_t backlog_next(const struct backlog *b, size_t from);

/* Appends the values that the peer may lack, from index `*index` on, in the format of seen_since.
 * It takes as many as fit in `max_bytes`, but at least one if there is any. Advances `*index` past
 * the last value, and stores the number of values in `count`. Returns 0, or -1 on out of memory. */
[[nodiscard]] int backlog_take(const struct backlog *b, const struct seen *s, size_t max_bytes,
                               size_t *index, struct bytes *out, size_t *count);

/* Begins a comparison of the values that the set has now. Abandons any comparison that is under
 * way. */
void backlog_begin(struct backlog *b, const struct seen *s);

/* Compares one range with the peer's summary of it. Returns 0 if the range needs no more work, or
 * -1 on out of memory. Otherwise it returns n > 0, and the caller must compare the 2^n sub-ranges
 * that begin at `range << n`. */
[[nodiscard]] int backlog_compare(struct backlog *b, struct seen *s, uint64_t range,
                                  const struct seen_summary *theirs);

/* Ends a comparison, and drops the compared values that the peer turned out to have. Call it only
 * when backlog_compare has returned 0 for ranges that cover all hashes. Returns 0, or -1 on out of
 * memory. */
[[nodiscard]] int backlog_finish(struct backlog *b);

#endif

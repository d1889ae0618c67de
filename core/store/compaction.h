/* compaction.h - decides when a write-ahead log is compacted. Live bytes are those of the records
 * that still count, and garbage is the rest of the file.
 *
 * A compaction starts when the garbage exceeds the live bytes, or sooner if the disk would soon have
 * no room for a copy of them. It runs in the background. If appends outrun it, it blocks them. So a
 * file never exceeds four times its recent live bytes plus 12 MiB, and it settles at no more than
 * twice its live bytes plus 4 MiB.
 *
 * After each change, the owner of the log calls compaction_observe, and passes the facts to
 * compaction_decide. Both take O(1). */
#ifndef HEARSAY_STORE_COMPACTION_H
#define HEARSAY_STORE_COMPACTION_H

#include "store/wal.h"

/* This much garbage is tolerated even if few bytes are live, unless the disk is nearly full or the
 * garbage has many records. */
enum { COMPACTION_SLACK_BYTES = 4 << 20 };

enum compaction_need {
  COMPACTION_NOT_DUE,
  COMPACTION_DUE,    /* start a compaction in the background */
  COMPACTION_URGENT, /* compact now and block, replacing any background compaction */
  COMPACTION_NO_ROOM /* a compaction is due, but its copy does not fit on the disk */
};

/* The history that the decision needs. Zero-initialise it when the log is opened. Positions refer
 * to the current file. */
struct compaction {
  uint64_t seen_end;      /* the file's end at the last call of compaction_observe */
  uint64_t largest_bytes; /* the largest change; each compaction halves this and peak_bytes */
  /* the peak of the live bytes, so that one large trim does not cause blocking */
  uint64_t peak_bytes;
  uint64_t room_bytes; /* the disk's free space when the file ended at `measured_end` */
  uint64_t measured_end;
  uint64_t full_at; /* the file's size when the disk began to report no room, or 0 */
  bool has_reserve; /* the file has grown although the disk reports no room */
  /* after a failure, retry once the file reaches this size or this many records */
  uint64_t retry_end, retry_records;
};

/* Everything that the decision depends on. */
struct compaction_facts {
  uint64_t live_bytes, garbage_bytes;
  uint64_t live_records, records;
  /* The free space, plus the space that a running compaction's copy has taken. It is UINT64_MAX if
   * the free space is unknown. */
  uint64_t room_bytes;
  uint64_t largest_bytes;  /* the size of the largest recent change */
  uint64_t peak_bytes;     /* the recent peak of the live bytes */
  uint64_t appended_bytes; /* the bytes appended since the running compaction began */
  bool is_under_way;
  bool is_backing_off; /* the last compaction failed, and the file has grown little since */
  bool is_broken;      /* a sync has failed, so all later syncs will fail too */
};

/* Updates `c`, and returns the facts for compaction_decide. It measures the disk's free space only
 * if the decision can depend on it. */
struct compaction_facts compaction_observe(struct compaction *c, const struct wal *w);

/* Decides whether and how to compact. It is a pure function. */
enum compaction_need compaction_decide(const struct compaction_facts *f);

/* Resets the history, and after a failure sets when to retry. Call this whenever a compaction has
 * ended, even if it has failed. */
void compaction_ended(struct compaction *c, const struct wal *w);

/* Returns how many more free bytes the disk needs. That covers the pending changes, `other_bytes`,
 * and the copy for a compaction or conversion, if one is due or `has_failed`. Returns 0 if the disk
 * has enough room, or if its free space is unknown. */
uint64_t compaction_missing_bytes(const struct wal *w, uint64_t other_bytes, bool has_failed);

#endif

/* compaction.h - decides when a write-ahead log is compacted. Live bytes are those of the records
 * that still count, and garbage is the rest of the file.
 *
 * A compaction starts when the garbage exceeds the live bytes, or sooner if the disk would soon have
 * no room for a copy of them. It runs in the background. If appends outrun it, it blocks them.
 *
 * After each change, the owner of the log calls compaction_observe, and passes the facts to
 * compaction_decide. Both take O(1). */
#ifndef HEARSAY_STORE_COMPACTION_H
#define HEARSAY_STORE_COMPACTION_H

#include "store/wal.h"

/* So much garbage is tolerated however few bytes are live. */
enum { COMPACTION_SLACK_BYTES = 4 << 20 };

enum compaction_need {
  COMPACTION_NOT_DUE,
  COMPACTION_DUE,    /* start one in the background */
  COMPACTION_URGENT, /* do one at once, in place of any that is under way */
  COMPACTION_NO_ROOM /* one is due, but its copy does not fit on the disk */
};

/* All zeroes is the state of a log that was just opened. Positions are those of the current file. */
struct compaction {
  uint64_t seen_end;      /* at the last call of compaction_observe */
  uint64_t largest_bytes; /* of a change. Each compaction halves this and the next */
  uint64_t peak_bytes;    /* the most live bytes, so that one large trim does not cause blocking */
  uint64_t room_bytes;    /* of the disk, when the file ended at `measured_end` */
  uint64_t measured_end;
  uint64_t full_at; /* the written bytes when the disk began to report no room, or 0 */
  int has_reserve;  /* the file has grown since */
  uint64_t retry_end, retry_records; /* after a failure, the file must reach one of these */
};

/* Everything that the decision depends on. */
struct compaction_facts {
  uint64_t live_bytes, garbage_bytes;
  uint64_t live_records, records;
  uint64_t room_bytes;     /* free, plus what a copy under way has taken; UINT64_MAX if unknown */
  uint64_t largest_bytes;  /* the size of the largest recent change */
  uint64_t peak_bytes;     /* the most live bytes in recent times */
  uint64_t appended_bytes; /* since the compaction under way began */
  int is_under_way;
  int is_backing_off; /* the last compaction failed, and the file has grown little since */
  int is_broken;      /* a sync has failed, so all later ones will */
};

/* Updates `c`, and returns the facts. It measures the room only if the decision can depend on it. */
struct compaction_facts compaction_observe(struct compaction *c, const struct wal *w);

/* A pure function. */
enum compaction_need compaction_decide(const struct compaction_facts *f);

/* Call this when a compaction has ended, also if it has failed. */
void compaction_ended(struct compaction *c, const struct wal *w);

/* How many more free bytes the disk needs for the waiting changes, `other_bytes`, and a compaction or
 * conversion that is due, or that `has_failed`. Returns 0 if it has enough, or if its room is unknown. */
uint64_t compaction_missing_bytes(const struct wal *w, uint64_t other_bytes, int has_failed);

#endif

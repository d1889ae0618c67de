/* copies.h - checks what nodes assume about each other's disks. For example, a follower states that
 * it has "stored" a log up to entry 7, and the leader states that it has "counted" on that copy.
 * The leader is wrong if the follower has not stored that much. See node/statement.h. */
#ifndef HEARSAY_SIM_OBSERVERS_COPIES_H
#define HEARSAY_SIM_OBSERVERS_COPIES_H

#include "base/map.h"
#include "node/statement.h"

/* A zeroed struct is valid and empty. */
struct copies {
  /* Maps a node and a subject to the highest number that the node has stored, plus 1. An extra
   * entry with the empty subject marks each node that has made any "stored" statement. */
  struct map highest;
};

void copies_free(struct copies *c);

/* Records a node's "stored" statement. Returns 0, or -1 on out of memory. */
[[nodiscard]] int copies_store(struct copies *c, const struct statement *s, const char *node);

/* Checks a "counted" statement, which says that a node has stored a subject up to some number.
 * Returns whether that node has stated so itself. It also returns true if that node has made no
 * "stored" statement at all, because the node may be a fake in a test. */
int copies_confirm(const struct copies *c, const struct statement *s);

#endif

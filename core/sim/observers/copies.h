/* copies.h - tracks how much of a numbered sequence each node says it has stored. When a node
 * counts on another node's copy, we can then check that the copy exists. See "stored" and "counted"
 * in node/statement.h. */
#ifndef HEARSAY_SIM_OBSERVERS_COPIES_H
#define HEARSAY_SIM_OBSERVERS_COPIES_H

#include "base/map.h"
#include "node/statement.h"

/* A zeroed struct is valid and empty. */
struct copies {
  /* Maps a node and a subject to the highest stored number plus 1. A node with the empty subject
   * maps to a non-NULL pointer once the node has stated anything. */
  struct map highest;
};

void copies_free(struct copies *c);

/* Records a node's "stored" statement. Returns 0, or -1 on out of memory. */
int copies_store(struct copies *c, const struct statement *s, const char *node);

/* Returns whether a "counted" statement is true, which means that the node it names has stored that
 * much. It also returns true if that node has made no "stored" statement at all, such as a node
 * that a test fakes. */
int copies_confirm(const struct copies *c, const struct statement *s);

#endif

/* copies.h - how much of a numbered sequence each node has stored, by its own statements. So a node
 * that counts on another's copy can be checked: see "stored" and "counted" in node/statement.h. */
#ifndef HEARSAY_SIM_OBSERVERS_COPIES_H
#define HEARSAY_SIM_OBSERVERS_COPIES_H

#include "base/map.h"
#include "node/statement.h"

/* All zeroes is valid and empty. */
struct copies {
  struct map highest; /* by node and subject: the number plus 1. By node alone: any pointer */
};

void copies_free(struct copies *c);

/* Notes a "stored" of a node. Returns 0, or -1 on out of memory. */
int copies_store(struct copies *c, const struct statement *s, const char *node);

/* Whether a "counted" is true. It is for a node that has stated nothing, such as one that a test
 * plays. */
int copies_confirm(const struct copies *c, const struct statement *s);

#endif

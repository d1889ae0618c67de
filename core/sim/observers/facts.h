/* facts.h - what the nodes of a cluster have stated (node/statement.h), and the first statement
 * that broke a rule. Facts outlive the node that stated them. */
#ifndef HEARSAY_SIM_OBSERVERS_FACTS_H
#define HEARSAY_SIM_OBSERVERS_FACTS_H

#include "base/map.h"
#include "node/statement.h"
#include "sim/observers/copies.h"

/* The first statement about a subject. Long texts may be cut; hashes stand for the whole ones. */
struct fact {
  struct statement statement; /* its slices point into `text` */
  const char *node;
  int64_t time_us;
  uint64_t count;    /* of the statements that agree with it, itself included */
  int has_held;      /* a sometimes was true at least once */
  struct fact *next; /* the next newer one of its kind */

  /* private */
  uint64_t value_hash;
  char text[];
};

/* All zeroes is valid and empty. */
struct facts {
  struct fact *oldest[STATEMENT_KINDS];
  struct fact *broken;             /* the first statement that broke a rule, or NULL */
  const struct fact *contradicted; /* the claim that it contradicts; NULL for other kinds */
  uint64_t broken_count;
  int64_t full_us; /* when there was no more room for new subjects; 0 before that */

  /* private */
  struct map by_subject;
  struct copies copies;
  struct fact *newest[STATEMENT_KINDS];
  size_t size_bytes;
  size_t long_bytes; /* the rest of long values, which size_bytes does not count */
};

void facts_free(struct facts *f);

/* Checks and keeps a statement. `node` must stay valid. Returns 1 if it breaks a rule, 0 if not,
 * and -1 on out of memory. Keeps 128 MiB of subjects; later ones are not checked. */
int facts_take(struct facts *f, const struct statement *s, const char *node, int64_t now_us);

#endif

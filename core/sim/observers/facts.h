/* facts.h - records what nodes state about themselves, such as "the leader of term 3 is n1"
 * (node/statement.h). It also keeps the first statement that broke an invariant. A fact is kept
 * even after the node that stated it is killed. */
#ifndef HEARSAY_SIM_OBSERVERS_FACTS_H
#define HEARSAY_SIM_OBSERVERS_FACTS_H

#include "base/map.h"
#include "node/statement.h"
#include "sim/observers/copies.h"

/* The first statement about a subject; for a "state", each node's latest. Long texts may be
 * truncated, but comparisons use hashes of the whole texts. */
struct fact {
  struct statement statement; /* its slices point into `text` */
  const char *node;
  int64_t time_us;
  uint64_t count;    /* how many statements agree with this one, including itself */
  bool has_held;     /* for a "sometimes" statement: it was true at least once */
  struct fact *next; /* the next newer fact of the same kind */

  /* private */
  uint64_t value_hash;
  char *latest; /* the value of a "state" statement, which is not in `text` */
  char text[];
};

/* A zeroed struct is valid and empty. */
struct facts {
  struct fact *oldest[STATEMENT_KINDS];
  struct fact *broken;             /* the first statement that broke an invariant, or NULL */
  const struct fact *contradicted; /* the claim that `broken` contradicts; NULL for other kinds */
  uint64_t broken_count;
  int64_t full_us; /* when there was no more room for new subjects; 0 before that */

  /* private */
  struct map by_subject;
  struct copies copies;
  struct fact *newest[STATEMENT_KINDS];
  size_t size_bytes;
  size_t long_bytes; /* the bytes of values beyond MAX_TEXT, which size_bytes leaves out */
};

void facts_free(struct facts *f);

/* Checks and records a statement. `node` must stay valid. Returns 1 if the statement breaks an
 * invariant, 0 if not, and -1 on out of memory. Once the facts take 128 MiB, new subjects are no
 * longer recorded or checked. */
[[nodiscard]] int facts_take(struct facts *f, const struct statement *s, const char *node,
                             int64_t now_us);

/* Empties the "state" statements of a node that restarts. `node` must be the same pointer that
 * was passed to facts_take. */
void facts_forget_states(struct facts *f, const char *node);

#endif

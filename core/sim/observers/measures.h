/* measures.h - the numbers that the nodes of a cluster have recorded, by name (node/statement.h).
 *
 * The count, sum, min and max of a measure are exact. Beyond MEASURES_KEPT numbers it keeps a
 * uniform sample of them (Vitter: "Random sampling with a reservoir", 1985). */
#ifndef HEARSAY_SIM_OBSERVERS_MEASURES_H
#define HEARSAY_SIM_OBSERVERS_MEASURES_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/map.h"
#include "base/rng.h"
#include "node/statement.h"

enum { MEASURES_KEPT = 100000, MEASURES_NAMES = 100, MEASURES_NAME_BYTES = 100 };

enum { MEASURES_ALL = -1 }; /* the group number that means all nodes */

struct reading {
  int64_t time_us;
  double value;
  const char *node;
};

/* One measure, of all nodes or of one group. */
struct series {
  struct series *next; /* the next newer series */
  int group;
  uint64_t count;
  double sum, min, max;
  struct bytes readings; /* an array of struct reading */
  struct rng random;
  size_t name_length;
  char name[];
};

/* A zeroed struct is valid and empty. */
struct measures {
  struct series *oldest;
  uint64_t refused_count;   /* how many statements were refused */
  const char *refused_node; /* the node that made the first refused statement */
  struct error refusal;     /* why that statement was refused */

  /* private */
  struct series *newest;
  struct map by_name;
  size_t names;
};

void measures_free(struct measures *m);

/* Adds the number in a "measure" statement to the series of all nodes. Unless `group` is
 * MEASURES_ALL, it also adds the number to that group's series. `node` must stay valid. An invalid
 * statement is only counted in `refused_count`. Returns 0, or -1 on out of memory. */
[[nodiscard]] int measures_take(struct measures *m, const struct statement *s, const char *node,
                                int group, int64_t now_us);

#endif

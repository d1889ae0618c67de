/* walls.h - cuts between whole groups of endpoints.
 *
 * A wall keeps each of its receivers from hearing each of its senders. It takes a byte for each
 * endpoint, where a list of its links would grow with the square. */
#ifndef HEARSAY_SIM_NETWORK_WALLS_H
#define HEARSAY_SIM_NETWORK_WALLS_H

#include <stddef.h>
#include <stdint.h>

enum { WALL_RECEIVER = 1, WALL_SENDER = 2 };

struct wall {
  struct wall *older;
  int64_t number;
  uint64_t blocked;      /* messages */
  size_t count;          /* of `roles` */
  unsigned char roles[]; /* by the index of an endpoint: WALL_RECEIVER, WALL_SENDER, both or 0 */
};

/* All zeroes has no wall. */
struct walls {
  struct wall *newest;
  int64_t last_number;
};

/* Removes all walls. Their numbers are not used again. */
void walls_free(struct walls *w);

/* Adds a wall for so many endpoints, whose roles are all 0. Returns NULL on out of memory. */
struct wall *walls_add(struct walls *w, size_t count);

/* Removes a wall, if it is still there. Returns how many messages it has blocked. */
uint64_t walls_remove(struct walls *w, int64_t number);

/* Whether some wall blocks a message between two endpoints, which are given by their indexes. Each
 * such wall counts it. */
int walls_block(struct walls *w, size_t receiver, size_t sender);

#endif

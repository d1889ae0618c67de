/* walls.h - network partitions between whole groups of endpoints.
 *
 * A wall blocks every message from one of its senders to one of its receivers. It needs one byte
 * per endpoint, whereas a list of the cut links would grow quadratically. */
#ifndef HEARSAY_SIM_NETWORK_WALLS_H
#define HEARSAY_SIM_NETWORK_WALLS_H

#include <stddef.h>
#include <stdint.h>

enum { WALL_RECEIVER = 1, WALL_SENDER = 2 };

struct wall {
  struct wall *older;
  int64_t number;
  uint64_t blocked;      /* how many messages the wall has blocked */
  size_t count;          /* the length of `roles` */
  unsigned char roles[]; /* by the index of an endpoint: WALL_RECEIVER, WALL_SENDER, both or 0 */
};

/* A zeroed struct has no walls. */
struct walls {
  struct wall *newest;
  int64_t last_number;
};

/* Removes all walls. Their numbers are not used again. */
void walls_free(struct walls *w);

/* Adds a wall for `count` endpoints. It blocks nothing until the caller marks its senders and
 * receivers in `roles`. Returns NULL on out of memory. */
struct wall *walls_add(struct walls *w, size_t count);

/* Removes a wall, if it is still there. Returns how many messages it has blocked. */
uint64_t walls_remove(struct walls *w, int64_t number);

/* Returns whether any wall blocks a message between the endpoints with these indexes. Each wall
 * that blocks the message counts it. */
bool walls_block(struct walls *w, size_t receiver, size_t sender);

#endif

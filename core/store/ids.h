/* ids.h - unique ids in three forms, without messages between nodes.
 *
 * Any thread may take ids: each is one lock-free step on one word. Ids with a time only increase.
 * If the clock steps back or ids are taken very fast, they run ahead until the clock catches up.
 *
 * counter: "n3-1h6kz0q2x-17": the node's id, its incarnation, and 1, 2, ..
 *
 * The incarnation is 46 random bits in base 36. After k restarts of a node two of them are equal
 * with a probability of about k^2 / 2^47 (k = 1000: 10^-8).
 *
 * flake:
 *    62                      22 21              10 9        0
 *    | ms since 2024-01-01 UTC | node | incarnation | sequence |
 *
 * node is the node's index, in as few bits as the cluster needs. The rest of the 12 bits is the
 * random incarnation: 7 bits with 25 nodes.
 *
 * A restarted node can repeat an id only if its clock was set back, or if it had made more than
 * 1,024,000 ids a second. It must also draw the same incarnation, a chance of 1 in 128 with 25
 * nodes. If that is too likely, use another form.
 *
 * A clock before 2024 is not set, and may show the same time after each boot. In its place each
 * incarnation takes a random one of the first 2^34 ms of 2024, which no right clock shows any more.
 *
 * uuid7: RFC 9562 section 5.7, with the counter of section 6.2, method 1
 *   48 bits ms since 1970 | 0111 | 12 bits counter | 10 | 62 bits pseudo-random
 *
 * Two ids of different nodes with the same millisecond and counter are equal with a probability of
 * 2^-62. The ids are not secret. */
#ifndef HEARSAY_STORE_IDS_H
#define HEARSAY_STORE_IDS_H

#include "base/bytes.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

enum { IDS_NODES_MAX = 4096, IDS_UUID7_LENGTH = 36 };

struct ids {
  uint64_t incarnation;          /* of the counter */
  uint64_t origin;               /* of the flake: node and incarnation, in place */
  uint64_t secret[2];            /* of the uuid7 */
  _Atomic uint64_t count;        /* ids of the counter so far */
  _Atomic uint64_t flake, uuid7; /* time and sequence of the last id */
};

/* Sets up the ids of node `index` in a cluster of `count` <= IDS_NODES_MAX. `random` returns 64
 * uniform bits. There is nothing to free. */
void ids_init(struct ids *ids, size_t index, size_t count, uint64_t (*random)(void *ctx),
              void *ctx);

/* Appends the next id of the counter. Returns 0, or -1 on out of memory, and then the buffer may
 * have a part of it. */
[[nodiscard]] int ids_counter(struct ids *ids, struct slice node_id, struct bytes *out);

/* The next flake, > 0, at a time in microseconds since 1970; or -1 from September 2093 on, where 41
 * bits of milliseconds end. */
int64_t ids_flake(struct ids *ids, int64_t wall_us);

/* Writes the next uuid7, lower-case, IDS_UUID7_LENGTH characters without a zero at the end. Returns
 * 0, or -1 from the year 10889 on, where 48 bits end. */
[[nodiscard]] int ids_uuid7(struct ids *ids, int64_t wall_us, char *out);

#endif

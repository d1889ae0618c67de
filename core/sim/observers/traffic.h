/* traffic.h - measures the messages between servers: the load of each node, the links in use, the
 * types of the messages, and the values that they carry. Its only effect on a run is that it adds
 * `payload_bytes` to a message's size for each value in the message.
 *
 * A node is identified by its "place", an index that starts at 1. Clients and services have place
 * 0. */
#ifndef HEARSAY_SIM_OBSERVERS_TRAFFIC_H
#define HEARSAY_SIM_OBSERVERS_TRAFFIC_H

#include "sim/observers/carriers.h"
#include "sim/observers/message_types.h"
#include "sim/observers/stalls.h"

struct load {
  uint64_t sent, received; /* messages */
  uint64_t sent_bytes, received_bytes;
};

/* Two nodes between which messages arrived, in either direction. */
struct used_link {
  uint32_t a, b;     /* the places of the two nodes; a < b */
  uint64_t messages; /* how many messages arrived */
  uint64_t carrying; /* how many of those seemed to carry values */
  struct used_link *next;
};

/* A node was killed, or started again. */
struct change {
  size_t place;
  int64_t at_us;
};

struct traffic {
  uint64_t payload_bytes; /* added to a message for each value in it */
  struct load *loads;     /* indexed by place; entry 0 sums up all services */
  struct used_link *links;
  uint64_t network_us;  /* the time in the network of all messages that `links` counts */
  struct bytes changes; /* an array of struct change, in order of time */
  struct carriers carriers;
  struct message_types types;
  struct stalls stalls;

  /* private */
  struct map by_pair;
  struct bytes held_sent_us; /* an array of int64_t: when each held message was first sent */
  struct map held;           /* maps a message id to its index in that array, plus 1 */
};

/* Creates the measurements for a cluster of `nodes` nodes. `giving_type` is the type of the client
 * requests whose values are traced, such as "broadcast". Returns NULL on out of memory. */
struct traffic *traffic_new(size_t nodes, struct slice giving_type, uint64_t payload_bytes);
void traffic_free(struct traffic *t); /* NULL is allowed */

/* Counts a message that a server sends to a server. Returns its size in bytes, including the
 * payload. */
uint64_t traffic_send(struct traffic *t, size_t from, size_t to, struct slice line);

/* A message between servers. */
struct transit {
  uint64_t id;
  size_t from, to;
  uint64_t bytes; /* the size that traffic_send returned */
  int64_t sent_us;
};

/* Counts a message when it arrives. `paused_us` is how long it waited for a paused receiver. */
void traffic_receive(struct traffic *t, const struct transit *m, struct slice line,
                     int64_t paused_us, int64_t now_us);

/* Records that the network has dropped a message. `is_outage` is true if a partition blocked it or
 * its receiver was down. */
void traffic_drop(struct traffic *t, const struct transit *m, bool is_outage);

/* Records that a fault holds a message back. When the fault releases it, the message has the same
 * id, but a later `sent_us`. */
void traffic_hold(struct traffic *t, const struct transit *m);

/* Notes that a node was killed, or started again. */
void traffic_change(struct traffic *t, size_t place, int64_t now_us);

#endif

/* traffic.h - measures the messages between servers: the load of each node, the links that they
 * use, their types, and the values that they carry. It changes nothing but the size of a message
 * with values.
 *
 * Nodes have places, from 1. Clients and services have place 0. */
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
  uint32_t a, b;     /* places; a < b */
  uint64_t messages; /* that arrived */
  uint64_t carrying; /* those of them that seemed to have values */
  struct used_link *next;
};

/* A node was killed, or started again. */
struct change {
  size_t place;
  int64_t at_us;
};

struct traffic {
  uint64_t payload_bytes; /* added to a message for each value in it */
  struct load *loads;     /* by place; the first one is that of all services */
  struct used_link *links;
  struct bytes changes; /* an array of struct change, in order of time */
  struct carriers carriers;
  struct message_types types;
  struct stalls stalls;

  /* private */
  struct map by_pair;
  struct bytes held_sent_us; /* an array of int64_t: when each held message was first sent */
  struct map held;           /* by id: its index in that array, plus 1 */
};

/* Returns NULL on out of memory. Clients give values in requests of `giving_type`. */
struct traffic *traffic_new(size_t nodes, struct slice giving_type, uint64_t payload_bytes);
void traffic_free(struct traffic *t); /* NULL is allowed */

/* Counts a line that a server sends to a server. Returns its size with the payload. */
uint64_t traffic_send(struct traffic *t, size_t from, size_t to, struct slice line);

/* A message between servers. */
struct transit {
  uint64_t id;
  size_t from, to;
  uint64_t bytes; /* as traffic_send returned them */
  int64_t sent_us;
};

/* Counts a message when it arrives. `paused_us` is how long it waited for a paused receiver. */
void traffic_receive(struct traffic *t, const struct transit *m, struct slice line,
                     int64_t paused_us, int64_t now_us);

/* Notes that the network has dropped a message, see stalls_drop. */
void traffic_drop(struct traffic *t, const struct transit *m, int is_outage);

/* Notes that a fault holds a message back. It returns with the same id, but a later `sent_us`. */
void traffic_hold(struct traffic *t, const struct transit *m);

/* Notes that a node was killed, or started again. */
void traffic_change(struct traffic *t, size_t place, int64_t now_us);

#endif

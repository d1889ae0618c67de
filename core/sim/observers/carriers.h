/* carriers.h - follows the values of clients through the messages between nodes.
 *
 * Values are integers, and so are counters and versions. So every field with integers (numbers.h)
 * is a candidate. It is ruled out for good when it has a number that no client has given, or a
 * value that its sender cannot have had. For each remaining field we keep when it first brought
 * each value to each node. lua/sim/spread/ chooses among them, and checks them against the reads.
 *
 * Nodes have places, from 0. Memory: 16 bytes for each value, node and remaining field, and 8 more
 * for each value and node. Copies that were not the first to reach a node take a bit each, in
 * blocks of 32 values on a link. */
#ifndef HEARSAY_SIM_OBSERVERS_CARRIERS_H
#define HEARSAY_SIM_OBSERVERS_CARRIERS_H

#include "base/map.h"
#include "sim/observers/numbers.h"

enum { CARRIERS_FIELDS = 32 }; /* that may remain at a time; a bit of a mask for each */

/* A message that has reached a node from another node. */
struct passage {
  size_t from, to;
  int64_t sent_us, arrived_us;
  int64_t network_us; /* how long it was in the network; a paused receiver's time is left out */
};

struct arrival {
  int64_t at_us;       /* 0: never */
  uint32_t from;       /* the sender's place */
  uint32_t network_us; /* see struct passage; at most UINT32_MAX */
};

/* How a value first reached a node. */
struct reached {
  struct arrival arrival;
  uint32_t hops;
};

/* What had happened to a value before a copy of it arrived. Each member is a mask of fields. */
struct copy_history {
  uint32_t field;     /* the field that has this copy */
  uint32_t held;      /* those that had brought the value to the receiver; all, for its origin */
  uint32_t delivered; /* those that had brought it there from this sender */
  uint32_t received;  /* those that had first brought it to the sender from this receiver */
};

struct carried_value {
  int64_t integer;
  size_t index;                              /* how many values were born before it */
  size_t origin;                             /* the node that got it from a client */
  int64_t born_us;                           /* when it did */
  int64_t *held_us;                          /* by place: when any field first brought it */
  struct arrival *arrivals[CARRIERS_FIELDS]; /* by field and place; NULL: none */
  uint32_t copies[CARRIERS_FIELDS];          /* by field: how often it arrived anywhere */
  struct carried_value *next;                /* the one that was born after it */
};

struct carrier_field {
  int is_used; /* it is a candidate; 0: this slot is free */
  int is_list; /* it can hold several numbers */
  uint64_t type;
  size_t values;   /* how many different ones it has carried */
  uint32_t serial; /* `fields_added` when it became a candidate */
  uint32_t beside; /* the mask of the fields that were in one message with it */
};

enum carriers_problem {
  CARRIERS_OK,
  CARRIERS_NO_MEMORY,
  CARRIERS_UNREADABLE,     /* a line could not be scanned */
  CARRIERS_UNCLEAR_VALUES, /* the clients' values are not distinct integers from 0 */
  CARRIERS_TOO_MANY_FIELDS
};

struct carriers {
  size_t nodes;
  uint64_t giving_type; /* of the requests that give a value, see numbers_type */
  struct carrier_field fields[CARRIERS_FIELDS];
  struct carried_value *first, *last;
  enum carriers_problem problem; /* unless it is CARRIERS_OK, nothing is known */
  uint32_t fields_added;         /* how many fields have ever been candidates */
  struct bytes histories; /* the distinct struct copy_history of the line that was taken last */

  struct map by_integer;
  struct numbers numbers; /* of the line that was scanned last */

  /* private */
  struct map by_path;
  struct map repeats; /* see mark_delivered */
  uint32_t used;      /* the mask of the candidates */
};

void carriers_init(struct carriers *c, size_t nodes, struct slice giving_type);
void carriers_free(struct carriers *c);

/* Takes a line from a client that has reached a node. */
void carriers_give(struct carriers *c, struct slice line, size_t to, int64_t now_us);

/* Takes a line from a node that has reached another. Returns the mask of its remaining fields. */
uint32_t carriers_take(struct carriers *c, struct slice line, const struct passage *p);

/* The number of values in a line. */
size_t carriers_count(struct carriers *c, struct slice line);

/* The value, or NULL if no client has given it. */
struct carried_value *carriers_find(const struct carriers *c, int64_t integer);

/* When one of the fields of a mask first brought a value to a node, or 0. */
int64_t carriers_first_us(const struct carried_value *v, uint32_t mask, size_t node);

/* Writes for each node how the fields of a mask first brought it a value, and adds the fields that
 * did to *teachers. Returns 0, or -1 if a node sent the value before these fields brought it. */
int carriers_trace(const struct carriers *c, const struct carried_value *v, uint32_t mask,
                   struct reached *out, uint32_t *teachers);

#endif

/* carriers.h - finds the message fields that carry the clients' values, and traces each value
 * through the messages between nodes.
 *
 * Values are integers, but so are counters and versions. So every field with integers (numbers.h)
 * starts as a candidate. A field is ruled out permanently when it holds a number that no client has
 * given, or a value that its sender cannot have had yet. For each remaining field we record when it
 * first brought each value to each node. After the run, lua/sim/spread/ chooses among these fields,
 * and checks them against the reads.
 *
 * A node is identified by its index, starting at 0. For each pair of a value and a node, we use 8
 * bytes, plus 24 for each remaining field. When a value reaches a node again, that takes one more
 * bit for the link and field. */
#ifndef HEARSAY_SIM_OBSERVERS_CARRIERS_H
#define HEARSAY_SIM_OBSERVERS_CARRIERS_H

#include "base/map.h"
#include "sim/observers/numbers.h"

enum { CARRIERS_FIELDS = 32 }; /* the maximum number of candidates; each has a bit in a mask */

/* A message that has reached a node from another node. */
struct passage {
  size_t from, to;
  int64_t sent_us, arrived_us;
  int64_t network_us; /* its time in the network, excluding any wait for a paused receiver */
  int64_t paused_us;  /* how long it waited for a paused receiver */
  uint64_t id;
};

/* The arrival of a value at a node. The last three fields are copied from struct passage, and are
 * capped at UINT32_MAX. */
struct arrival {
  int64_t at_us; /* 0 if the value never arrived */
  uint32_t from; /* the sender's index */
  uint32_t network_us, paused_us, id;
};

/* How a value first reached a node. */
struct reached {
  struct arrival arrival;
  uint32_t hops;
};

/* What had happened to a value before a copy of it arrived. Each member is a mask of fields. */
struct copy_history {
  uint32_t field;     /* the field that holds this copy */
  uint32_t held;      /* fields that had brought the value to the receiver; all, at the origin */
  uint32_t delivered; /* fields that had brought it to the receiver from this sender */
  uint32_t received;  /* fields that had first brought it to the sender from this receiver */
};

struct carried_value {
  int64_t integer;
  size_t index;                              /* how many values clients gave before this one */
  size_t origin;                             /* the node that got it from a client */
  int64_t given_us;                          /* when the origin got it */
  int64_t *held_us;                          /* by node: when it first had the value, or 0 */
  struct arrival *arrivals[CARRIERS_FIELDS]; /* by field, then by node; NULL if there are none */
  uint32_t copies[CARRIERS_FIELDS];          /* by field: how often it arrived anywhere */
  struct carried_value *next;                /* the next value that a client gave */
};

struct carrier_field {
  bool is_used; /* whether this slot holds a candidate */
  bool is_list; /* the field can hold several numbers */
  uint64_t type;
  size_t values;   /* how many distinct values the field has carried */
  uint32_t serial; /* `fields_added` when it became a candidate */
  uint32_t beside; /* the mask of the fields that have shared a message with this field */
  /* The shortest time between two messages that had the same value in this field, on the link that
   * first brought the value to their receiver. INT64_MAX if there were no such messages. */
  int64_t soonest_repeat_us;
};

enum carriers_problem {
  CARRIERS_OK,
  CARRIERS_NO_MEMORY,
  CARRIERS_UNREADABLE,     /* a line could not be scanned */
  CARRIERS_UNCLEAR_VALUES, /* the clients' values are not distinct integers >= 0 */
  CARRIERS_TOO_MANY_FIELDS
};

struct carriers {
  size_t nodes;
  uint64_t giving_type; /* the hash (numbers_type) of the type of the requests that give a value */
  struct carrier_field fields[CARRIERS_FIELDS];
  struct carried_value *first, *last;
  enum carriers_problem problem; /* any problem makes all results unusable */
  uint32_t fields_added;         /* how many fields have ever been candidates */
  struct bytes histories; /* the distinct struct copy_history entries of the last carriers_take */

  struct map by_integer;
  struct numbers numbers; /* the numbers of the line that was scanned last */

  /* private */
  struct map by_path;
  struct map repeats; /* see mark_delivered */
  uint32_t used;      /* the mask of the candidates */
};

void carriers_init(struct carriers *c, size_t nodes, struct slice giving_type);
void carriers_free(struct carriers *c);

/* Processes a client's request that has reached node `to`. If the request gives the node a value,
 * tracing of that value begins. */
void carriers_give(struct carriers *c, struct slice line, size_t to, int64_t now_us);

/* Processes a message that has arrived from another node. Returns the mask of the candidate fields
 * that carry values in this message. */
uint32_t carriers_take(struct carriers *c, struct slice line, const struct passage *p);

/* Processes a message that node `from` has sent, but that never arrived. It can only rule fields
 * out. */
void carriers_miss(struct carriers *c, struct slice line, size_t from, int64_t sent_us);

/* Returns whether a message has a client's value in a field that is not ruled out. */
bool carriers_has(struct carriers *c, struct slice line, int64_t integer);

/* Counts the clients' values in a message, ignoring the fields that are ruled out. */
size_t carriers_count(struct carriers *c, struct slice line);

/* Returns the record of a value, or NULL if no client has given that integer. */
struct carried_value *carriers_find(const struct carriers *c, int64_t integer);

/* Returns when a field in `mask` first brought a value to a node. Returns 0 if none did, or if the
 * node got the value from a client. */
int64_t carriers_first_us(const struct carried_value *v, uint32_t mask, size_t node);

/* Traces a value, assuming that the fields in `mask` carry it. Sets out[node] to the value's first
 * arrival at each node, and adds the field of each such arrival to *first_fields. Returns 0, or -1
 * if a node sent the value before these fields had brought it to that node. */
[[nodiscard]] int carriers_trace(const struct carriers *c, const struct carried_value *v,
                                 uint32_t mask, struct reached *out, uint32_t *first_fields);

#endif

/* message_types.h - counts the messages between servers by type, and by class: whether a message
 * brought a new value, a duplicate, or no value.
 *
 * We know which fields hold values only after the run (carriers.h), so we cannot classify a message
 * when it arrives. Instead we count the messages of each pattern. A pattern says which fields held
 * possible values, and whether the receiver had those values already (struct copy_history). That is
 * enough to classify the message later, for any choice of fields. A program has few patterns,
 * however many messages it sends. */
#ifndef HEARSAY_SIM_OBSERVERS_MESSAGE_TYPES_H
#define HEARSAY_SIM_OBSERVERS_MESSAGE_TYPES_H

#include "sim/observers/carriers.h"

enum { MESSAGE_TYPES_NAMED = 100 }; /* per route; further types are counted together */

enum message_route { ROUTE_NODES, ROUTE_SERVICE, ROUTE_SELF, MESSAGE_ROUTES };

/* The classes of delivered messages between two nodes. If several apply, the first one is used. */
enum message_class {
  MESSAGE_NEW,       /* the receiver lacked one of its values */
  MESSAGE_DUPLICATE, /* one of its values had reached the receiver only from other nodes */
  MESSAGE_SENT_BACK, /* one of its values went back, for the first time, to where it came from */
  MESSAGE_RESENT,    /* the sender had already delivered all its values to this receiver */
  MESSAGE_WITHOUT_VALUES,
  MESSAGE_CLASSES
};

struct message_pattern;

struct message_type {
  struct message_type *next;
  enum message_route route;
  bool is_rest;       /* this entry sums up all types after the first MESSAGE_TYPES_NAMED */
  uint64_t sent;      /* how many messages were sent */
  uint64_t delivered; /* a message that the network duplicates counts once */
  uint64_t replies;   /* delivered messages between two nodes that had an in_reply_to */
  struct message_pattern *patterns;
  size_t name_length;
  char name[];
};

/* A zeroed struct is valid and empty. */
struct message_types {
  struct message_type *first;
  bool is_broken; /* memory ran out, so the counts are incomplete */

  /* private */
  struct map by_name, by_pattern;
  size_t named[MESSAGE_ROUTES];
  struct message_type *rest[MESSAGE_ROUTES];
  struct bytes is_delivered; /* a bit for each message id */
  struct bytes scratch;
};

void message_types_free(struct message_types *t);

/* Counts a message when it is sent. */
void message_types_send(struct message_types *t, enum message_route route, struct slice line);

/* Counts the delivery of a message to or from a service, or from a node to itself. */
void message_types_deliver(struct message_types *t, enum message_route route, uint64_t id,
                           struct slice line);

/* Counts the delivery of a message between two nodes. Call it right after carriers_take has
 * processed the same message, because it uses that call's results in `c`. */
void message_types_deliver_taken(struct message_types *t, uint64_t id, struct slice line,
                                 const struct carriers *c);

struct message_classes {
  uint64_t counts[MESSAGE_CLASSES];
  bool has_lookalikes; /* a message without values had a number that may repeat a value */
  /* the minimum `soonest_repeat_us` of the fields in the resent messages; see struct
   * carrier_field */
  int64_t soonest_repeat_us;
};

/* Classifies the delivered messages of a type, given that the fields of `mask` hold the values. */
struct message_classes message_types_classify(const struct message_type *type,
                                              const struct carriers *c, uint32_t mask);

#endif

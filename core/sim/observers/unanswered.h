/* unanswered.h - finds the types of requests that scripts never answer.
 *
 * A script may answer long after its handler has returned, with node.reply or by hand, and even
 * from another node. So this remembers each request, and looks for its reply in what scripts send.
 * The first reply settles a type, whose requests then cost next to nothing.
 *
 * One node may still leave all its clients without an answer. So this also counts, for each node and
 * also for settled types, the clients' requests for which the handler has returned nothing. */
#ifndef HEARSAY_SIM_OBSERVERS_UNANSWERED_H
#define HEARSAY_SIM_OBSERVERS_UNANSWERED_H

#include "base/map.h"
#include "wire/envelope.h"

enum { UNANSWERED_TYPES = 32, UNANSWERED_NAME_BYTES = 64, UNANSWERED_REQUESTS = 1 << 18 };

/* Counts the requests of one type, until it is settled. A request is a message with a msg_id. */
struct request_type {
  char name[UNANSWERED_NAME_BYTES];
  size_t name_length;
  int is_settled; /* a request got a reply, or there were too many requests to tell */
  uint64_t requests;
  uint64_t from_clients;
  uint64_t empty_returns;   /* handlers that have returned nothing */
  uint64_t timed_out;       /* calls of node.rpc that gave up after their request had arrived */
  struct error place;       /* the handler's file and line; empty if it is not the script's own */
  struct map empty_by_node; /* private; see unanswered_empty_returns */
};

/* A zeroed struct is empty. Further types, and types with longer names, are ignored. */
struct unanswered {
  struct request_type types[UNANSWERED_TYPES];
  size_t count;

  /* private */
  size_t open_count;   /* of the types that are not settled */
  struct map requests; /* their types, by sender and msg_id */
  struct envelope sent;
};

void unanswered_free(struct unanswered *u);

/* Returns the counts of a type, and adds the type if it is new. Returns NULL if the type is settled
 * or ignored. */
struct request_type *unanswered_type(struct unanswered *u, struct slice name);

/* Returns the counts of a type, even if it is settled. Returns NULL if no request had that type, or
 * if the type is ignored. */
struct request_type *unanswered_find(struct unanswered *u, struct slice name);

/* Counts that the handler of a node has returned nothing for a client's request. */
void unanswered_note_empty_return(struct request_type *type, struct slice node);

/* Returns how often that has happened at a node. */
uint64_t unanswered_empty_returns(const struct request_type *type, struct slice node);

/* Counts a request whose handler is about to run. */
void unanswered_take(struct unanswered *u, struct request_type *type, struct slice src,
                     int64_t msg_id);

/* Settles the type of the request that a line answers, if it answers any. */
void unanswered_note_sent(struct unanswered *u, struct slice line);

/* Counts that the node `src` has stopped waiting for the reply to its request. */
void unanswered_note_time_out(struct unanswered *u, struct slice src, int64_t msg_id);

#endif

/*
 * unanswered.h - finds the types of requests that scripts never answer.
 *
 * A script may answer long after its handler has returned, with node.reply or by hand, and even
 * from another node. So the observer remembers each request, and looks for its reply among the
 * messages that scripts send. Once any request of a type gets a reply, the type is "settled": it
 * will not be reported, and the observer stops tracking its requests.
 *
 * A single node may still leave all its clients without an answer. So the observer also counts, for
 * each node, the clients' requests for which the handler has returned nothing. It does this for
 * settled types too. If such a request gets a reply in another way, however late, then an empty
 * return proves nothing for its type, and the counts of that type are 0.
 */
#ifndef HEARSAY_SIM_OBSERVERS_UNANSWERED_H
#define HEARSAY_SIM_OBSERVERS_UNANSWERED_H

#include "base/map.h"
#include "wire/envelope.h"

enum { UNANSWERED_TYPES = 32, UNANSWERED_NAME_BYTES = 64, UNANSWERED_REQUESTS = 1 << 18 };

/* Counts the requests of one type, until the type is settled. A request is a message with a
 * msg_id. */
struct request_type {
  char name[UNANSWERED_NAME_BYTES];
  size_t name_length;
  bool is_settled;          /* a request got a reply, or there were too many requests to tell */
  bool is_answered_by_hand; /* a client got a reply although the handler returned nothing */
  uint64_t requests;
  uint64_t from_clients;
  uint64_t empty_returns;   /* how often a handler has returned nothing */
  uint64_t timed_out;       /* calls of node.rpc that gave up after their request had arrived */
  struct error place;       /* the handler's file and line; empty if it is not the script's own */
  struct map empty_by_node; /* private; see unanswered_empty_returns */
};

/* A zeroed struct is empty. Once `types` is full, new types are ignored. So are types whose names
 * have UNANSWERED_NAME_BYTES bytes or more. */
struct unanswered {
  struct request_type types[UNANSWERED_TYPES];
  size_t count;

  /* private */
  size_t open_count;   /* the number of types that are not settled */
  struct map requests; /* maps a request's sender and msg_id to its type */
  struct map awaited;  /* the same for the requests of clients that have no reply yet */
  struct map returned; /* those of them for which the handler has returned nothing */
  struct envelope sent;
};

void unanswered_free(struct unanswered *u);

/* Returns the counts of a type, and adds the type if it is new. Returns NULL if the type is settled
 * or ignored. */
struct request_type *unanswered_type(struct unanswered *u, struct slice name);

/* Returns the counts of a type, even if it is settled. Returns NULL if no request had that type, or
 * if the type is ignored. */
struct request_type *unanswered_find(struct unanswered *u, struct slice name);

/* Remembers a client's request until it gets a reply. */
void unanswered_note_client_request(struct unanswered *u, struct slice type, struct slice client,
                                    int64_t msg_id);

/* Looks at a line that a script sends to a client. */
void unanswered_note_client_reply(struct unanswered *u, struct slice client, struct slice line);

/* Records that the handler on `node` has returned nothing for a client's request of this type. */
void unanswered_note_empty_return(struct unanswered *u, struct request_type *type,
                                  struct slice node, struct slice client, int64_t msg_id);

/* Returns how often the handler on `node` has returned nothing for a client's request of this
 * type. */
uint64_t unanswered_empty_returns(const struct request_type *type, struct slice node);

/* Counts a request whose handler is about to run. */
void unanswered_take(struct unanswered *u, struct request_type *type, struct slice src,
                     int64_t msg_id);

/* Checks whether a line that a script sends is the reply to a tracked request. If it is, marks the
 * request's type as answered by setting `is_settled`. */
void unanswered_note_sent(struct unanswered *u, struct slice line);

/* Records that a request from the node `src` has timed out. */
void unanswered_note_time_out(struct unanswered *u, struct slice src, int64_t msg_id);

#endif

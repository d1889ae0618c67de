/* connection.h - the userdata of a NATS connection. connection.c opens and closes it, and explains
 * its two halves, `requests` and `messages`. messages.c and lane.c have its other methods. */
#ifndef HEARSAY_LIVE_CONNECTION_H
#define HEARSAY_LIVE_CONNECTION_H

#include "base/error.h"
#include "live/servers.h"

#include <lua.h>
#include <nats/nats.h>

#define CONNECTION_TYPE "live.connection"

enum {
  SUBSCRIPTIONS_MAX = 16,
  SPENT_MAX = 256,
  ANSWER_MS = 2000, /* the time in which a server must answer a request */
  STALL_MS = 10000  /* a server that blocks us for about this long counts as lost */
};

struct subscription {
  const char *subject, *group; /* group may be NULL */
  natsSubscription *current;   /* NULL while there is no server */
  bool has_ended;
  bool had_no_receiver; /* the server has said so of a request that expects its answer here */
};

/* The strings are kept alive by a table, which is the userdata's user value. */
struct connection {
  struct servers servers;

  natsConnection *requests; /* never NULL once connect has returned it */
  const char *inbox_prefix; /* of the subjects for its answers; NULL for the usual _INBOX */

  natsConnection *messages; /* NULL while there is no server */
  struct subscription subscriptions[SUBSCRIPTIONS_MAX];
  int subscription_count;
  natsSock socket; /* the socket of `messages`; -1 once it is closed */
  _Atomic int fd;  /* the socket while it is polled, or -1 while there is no server */
  _Atomic bool wants_to_write;
  _Atomic bool is_detached; /* the library has closed `messages` */

  natsMsg *first;            /* the next message, once it has left its subscription; or NULL */
  natsMsg *spent[SPENT_MAX]; /* the handled messages that wait to be destroyed together */
  int spent_count;
  size_t spent_bytes;

  int64_t openings; /* how often both halves have been opened */
  int64_t heard_us; /* when `messages` last had something to read */
  int failures;     /* the attempts to connect since the last pause */
  int64_t next_try_us;
  natsOptions *options; /* for the next try to open `messages`, or NULL */
  struct error trouble; /* why the server last closed or refused a connection, or empty */
};

/* Takes one step towards a working connection, so that the owner sees each loss. */
void connection_restore(struct connection *c);

/* Subscribes at the current server, unless the subscription has ended. */
natsStatus connection_listen(struct connection *c, struct subscription *s);

/* Disposes of the message `first`, which must not be NULL. */
void connection_drop_first(struct connection *c);

/* The library's error, without its source location. */
const char *connection_reason(natsStatus status);

/* Pushes true; or nil and the library's error, without its source location. Returns the number of
 * values. */
int connection_push_result(lua_State *L, const char *what, natsStatus status);

/* Returns the server's error message if a request to this subject has failed for lack of
 * permission, or else NULL. The request's own status is only a timeout. */
const char *connection_denial(const struct connection *c, const char *subject, natsStatus status);

/* Returns the string at a stack index, and keeps it alive for as long as the connection at index 1.
 * Returns NULL for nil. */
const char *connection_keep(lua_State *L, int index);

/* The constructor, the finalizer and the methods in connection.c. */
int connection_open(lua_State *L);
int connection_close(lua_State *L);
int connection_max_payload(lua_State *L);
int connection_reconnects(lua_State *L);
int connection_server(lua_State *L);

#endif

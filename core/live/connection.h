/* connection.h - the userdata of a NATS connection. connection.c and values.c implement its
 * methods, and connection.c explains its two halves, `requests` and `messages`. */
#ifndef HEARSAY_LIVE_CONNECTION_H
#define HEARSAY_LIVE_CONNECTION_H

#include "base/error.h"
#include "live/servers.h"

#include <lua.h>
#include <nats/nats.h>

#define CONNECTION_TYPE "live.connection"

enum { SUBSCRIPTIONS_MAX = 8 };

struct subscription {
  const char *subject, *group; /* group may be NULL */
  natsSubscription *current;   /* NULL while there is no server */
  bool has_ended;
};

/* The strings are kept alive by a table, which is the userdata's user value. */
struct connection {
  struct servers servers;

  natsConnection *requests; /* never NULL once connect has returned it */
  jsCtx *values;
  const char *bucket; /* the name of the stream with the values, without KV_ */

  natsConnection *messages; /* NULL while there is no server */
  struct subscription subscriptions[SUBSCRIPTIONS_MAX];
  int subscription_count;
  natsSock socket; /* the socket of `messages`; -1 once it is closed */
  _Atomic int fd;  /* the socket while it is polled, or -1 while there is no server */
  _Atomic bool wants_to_write;
  _Atomic bool is_detached; /* the library has closed `messages` */

  int64_t openings; /* how often both halves have been opened */
  int64_t heard_us; /* when `messages` last had something to read */
  int failures;     /* the attempts to connect since the last pause */
  int64_t next_try_us;
  natsOptions *options; /* for the next try to open `messages`, or NULL */
  struct error trouble; /* why the server last closed or refused a connection, or empty */
};

/* Pushes true; or nil and the library's error, without its source location. Returns the number of
 * values. */
int connection_push_result(lua_State *L, const char *what, natsStatus status);

/* Returns the server's error message if a request to this subject has failed for lack of
 * permission, or else NULL. The request's own status is only a timeout. */
const char *connection_denial(const struct connection *c, const char *subject, natsStatus status);

/* Returns the string at a stack index, and keeps it alive for as long as the connection at index 1.
 * Returns NULL for nil. */
const char *connection_keep(lua_State *L, int index);

/* The methods in values.c. */
int values_use_bucket(lua_State *L);
int values_get(lua_State *L);
int values_put(lua_State *L);
int values_purge(lua_State *L);

#endif

/*** A connection to NATS.
 *
 * It has two halves. One carries messages, and the owner polls it, so they pass through no other
 * thread. The other sends requests and blocks for the answers.
 *
 * When either half is lost, we close both, and open them at the next server. The library must not
 * reconnect: with an event loop of ours, nats.c 3.4 keeps its parser's state, and after half a
 * message it never hears again. Its own thread can also hang in a TLS handshake, with a lock held.
 * @module live.connection */
#include "live/connection.h"

#include "base/system.h"
#include "bind/bind.h"
#include "live/unblock.h"

#include <fcntl.h>
#include <string.h>

enum {
  SPENT_BYTES = 256 << 10, /* the most that may wait to be destroyed */
  PING_MS = 4000,          /* a server that misses two pings counts as lost */
  RETRY_US = 250 * 1000,   /* the pause after all servers have failed */
  TLS_RETRY_US = 2000000   /* the same after a failed handshake, which is costly */
};

static const char HANG_UP[] = "Expected 'PONG', got ''"; /* the library has no status for it */
static const char HUNG_UP[] =
  "the server hung up during the login. It may be at max_connections, "
  "or require a client certificate or handshake_first: true, which Hearsay does not support";

static struct connection *check(lua_State *L)
{
  return bind_check_self(L, CONNECTION_TYPE);
}

const char *connection_reason(natsStatus status)
{
  natsStatus last = NATS_OK;
  if (status == NATS_SECURE_CONNECTION_WANTED)
    return "tls:// and --ca need a server that requires TLS, and this one does not";
  const char *why = nats_GetLastError(&last),
             *place = why == nullptr ? nullptr : strstr(why, "): ");
  if (place != nullptr)
    why = place + 3;
  if (last == status && why != nullptr && strcmp(why, HANG_UP) == 0)
    return HUNG_UP;
  return last == status && why != nullptr && *why != '\0' ? why : natsStatus_GetText(status);
}

int connection_push_result(lua_State *L, const char *what, natsStatus status)
{
  if (status == NATS_OK)
    return bind_push_result(L, 1, nullptr);
  lua_pushnil(L);
  lua_pushfstring(L, "%s: %s", what, connection_reason(status));
  return 2;
}

const char *connection_denial(const struct connection *c, const char *subject, natsStatus status)
{
  const char *why = nullptr;
  if (status != NATS_TIMEOUT ||
      natsConnection_GetLastError(c->requests, &why) != NATS_NOT_PERMITTED)
    return nullptr;
  return strstr(why, subject) != nullptr || strstr(why, "_INBOX.") != nullptr ? why : nullptr;
}

const char *connection_keep(lua_State *L, int index)
{
  const char *text = luaL_optstring(L, index, nullptr);
  lua_pushvalue(L, index);
  lua_getiuservalue(L, 1, 1); // text kept
  lua_insert(L, -2);
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
  lua_pop(L, 1);
  return text;
}

/* --- the event loop of the messages ------------------------------------- */

static natsStatus attach(void **self, void *loop, natsConnection *nats, natsSock fd)
{
  struct connection *c = loop;
  (void)nats;
  /* A child's copy of the socket would keep our subscriptions after we have closed it. */
  (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
  *self = c;
  c->wants_to_write = false; /* the library takes a write of no bytes for a closed socket */
  c->is_detached = false;
  c->socket = fd;
  c->fd = fd;
  return NATS_OK;
}

static natsStatus want_read(void *self, bool wants)
{
  struct connection *c = self;
  if (!wants)
    c->fd = -1;
  return NATS_OK;
}

static natsStatus want_write(void *self, bool wants)
{
  struct connection *c = self;
  c->wants_to_write = wants;
  return NATS_OK;
}

static natsStatus detach(void *self)
{
  struct connection *c = self;
  c->fd = -1;
  c->is_detached = true;
  return NATS_OK;
}

/* --- opening ------------------------------------------------------------ */

/* Without a handler, newer libraries print a server's complaints. note_trouble reads them. */
static void ignore_error(natsConnection *, natsSubscription *, natsStatus, void *)
{
}

/* Makes the options of one half. Sets `made` only on success. */
static natsStatus make_options(struct connection *c, int is_polled, natsOptions **made)
{
  natsOptions *options = nullptr;
  natsStatus s = natsOptions_Create(&options);
  if (s == NATS_OK)
    s = is_polled ? natsOptions_SetEventLoop(options, c, attach, want_read, want_write, detach)
                  : natsOptions_SetWriteDeadline(options, STALL_MS);
  if (s == NATS_OK) {
    (void)natsOptions_SetPingInterval(options, PING_MS);
    (void)natsOptions_SetAllowReconnect(options, false);
    (void)natsOptions_SetSendAsap(options, true);
    (void)natsOptions_SetErrorHandler(options, ignore_error, nullptr);
    s = servers_secure(&c->servers, options);
  }
  if (s == NATS_OK)
    *made = options;
  else
    natsOptions_Destroy(options);
  return s;
}

/* Options with TLS are costly, so the tries of an outage share them. After a failed handshake we
 * read the authorities again, since they may have changed. */
static natsStatus open_messages(struct connection *c)
{
  natsStatus s = c->options != nullptr ? NATS_OK : make_options(c, 1, &c->options);
  if (s == NATS_OK)
    s = servers_connect(&c->servers, c->options, &c->messages);
  if (s == NATS_OK || s == NATS_SSL_ERROR || !servers_require_tls(&c->servers)) {
    natsOptions_Destroy(c->options);
    c->options = nullptr;
  }
  return s;
}

/* Opens the half for requests, in place of the one that is there. */
static natsStatus open_requests(struct connection *c)
{
  natsConnection *requests = nullptr;
  natsOptions *login = nullptr;
  natsStatus s = make_options(c, 0, &login);
  if (s == NATS_OK && c->inbox_prefix != nullptr)
    s = natsOptions_SetCustomInboxPrefix(login, c->inbox_prefix);
  if (s == NATS_OK)
    s = servers_connect_again(&c->servers, login, &requests);
  natsOptions_Destroy(login);
  if (s != NATS_OK) {
    natsConnection_Destroy(requests);
    return s;
  }
  natsConnection_Destroy(c->requests);
  c->requests = requests;
  return NATS_OK;
}

natsStatus connection_listen(struct connection *c, struct subscription *s)
{
  if (s->has_ended)
    return NATS_OK;
  return s->group == nullptr
           ? natsConnection_SubscribeSync(&s->current, c->messages, s->subject)
           : natsConnection_QueueSubscribeSync(&s->current, c->messages, s->subject, s->group);
}

static void destroy_spent(struct connection *c)
{
  while (c->spent_count > 0)
    natsMsg_Destroy(c->spent[--c->spent_count]);
  c->spent_bytes = 0;
}

/* We destroy messages in batches. The library frees them on a thread of its own, and would
 * otherwise wake that thread for each message. */
void connection_drop_first(struct connection *c)
{
  c->spent_bytes += (size_t)natsMsg_GetDataLength(c->first);
  c->spent[c->spent_count++] = c->first;
  c->first = nullptr;
  if (c->spent_count == SPENT_MAX || c->spent_bytes >= SPENT_BYTES)
    destroy_spent(c);
}

/* Does an event loop's part in closing a connection, which earlier libraries did themselves. */
static void finish_detaching(struct connection *c)
{
#if NATS_VERSION_NUMBER >= 0x030902
  natsConnection_ProcessCloseEvent(&c->socket);
#endif
#if NATS_VERSION_NUMBER >= 0x030B00
  natsConnection_ProcessDetachedEvent(c->messages);
#endif
  c->socket = -1;
}

static void close_messages(struct connection *c)
{
  if (c->first != nullptr)
    connection_drop_first(c);
  destroy_spent(c);
  for (int i = 0; i < c->subscription_count; i++) {
    natsSubscription_Destroy(c->subscriptions[i].current);
    c->subscriptions[i].current = nullptr;
  }
  natsConnection_Close(c->messages);
  if (c->is_detached && c->messages != nullptr)
    finish_detaching(c);
  natsConnection_Destroy(c->messages);
  c->messages = nullptr;
  c->fd = -1;
  c->is_detached = false;
}

/* NATS_SYS_ERROR is a name that does not resolve, as early in a boot. */
static int is_unreachable(natsStatus s)
{
  return s == NATS_NO_SERVER || s == NATS_TIMEOUT || s == NATS_IO_ERROR || s == NATS_SYS_ERROR ||
         s == NATS_CONNECTION_CLOSED || s == NATS_CONNECTION_DISCONNECTED;
}

/* A server at max_connections says so, or just hangs up during the login. */
static int may_be_full(natsStatus s)
{
  const char *why = nats_GetLastError(nullptr);
  return s != NATS_OK && why != nullptr &&
         (strstr(why, HANG_UP) != nullptr || strstr(why, "connections exceeded") != nullptr);
}

static void disconnect(struct connection *c)
{
  close_messages(c);
  natsConnection_Close(c->requests);
}

/* Opens both halves at the next server, or neither. Notes a refusal in `trouble`. */
static natsStatus try_next_server(struct connection *c)
{
  servers_advance(&c->servers);
  natsStatus s = open_messages(c);
  if (s == NATS_OK)
    s = open_requests(c);
  if (s == NATS_OK)
    c->openings++;
  for (int i = 0; i < c->subscription_count && s == NATS_OK; i++)
    s = connection_listen(c, &c->subscriptions[i]);
  if (!is_unreachable(s))
    error_set(&c->trouble, "%s", s == NATS_OK ? "" : connection_reason(s));
  if (s != NATS_OK)
    disconnect(c);
  c->heard_us = system_clock_us(CLOCK_MONOTONIC);
  return s;
}

/* Notes what the server has said, if anything. A lost connection needs no explanation. */
static void note_trouble(struct connection *c, natsConnection *half)
{
  const char *why = nullptr;
  natsStatus s = natsConnection_GetLastError(half, &why);
  if ((s == NATS_ERR || s == NATS_NOT_PERMITTED || s == NATS_CONNECTION_AUTH_FAILED) &&
      why != nullptr)
    error_set(&c->trouble, "%s", why);
}

static int has_requests(const struct connection *c)
{
  return natsConnection_Status(c->requests) == NATS_CONN_STATUS_CONNECTED;
}

/* The library subscribes to its replies only once, and a server drops a subscription that it no
 * longer permits. So we replace that half after a denial, of any kind since we see only the last.
 * The new half subscribes with its first request. Messages keep flowing meanwhile. */
static void renew_denied_requests(struct connection *c)
{
  const char *why = nullptr;
  if (has_requests(c) && natsConnection_GetLastError(c->requests, &why) == NATS_NOT_PERMITTED) {
    natsConnection_Close(c->requests); /* first, since we may be at max_connections */
    (void)open_requests(c);
  }
}

void connection_restore(struct connection *c)
{
  renew_denied_requests(c);
  if (c->messages != nullptr && (c->is_detached || !has_requests(c))) {
    note_trouble(c, c->requests);
    note_trouble(c, c->messages);
    servers_learn(&c->servers, c->requests);
    servers_prefer_own(&c->servers);
    disconnect(c);
  } else if (c->messages == nullptr && system_clock_us(CLOCK_MONOTONIC) >= c->next_try_us) {
    const natsStatus s = try_next_server(c);
    if (s == NATS_OK || ++c->failures >= servers_count(&c->servers)) {
      c->failures = 0;
      c->next_try_us =
        system_clock_us(CLOCK_MONOTONIC) + (s == NATS_SSL_ERROR ? TLS_RETRY_US : RETRY_US);
    }
  }
}

static void close_halves(struct connection *c)
{
  close_messages(c);
  natsConnection_Destroy(c->requests);
  natsOptions_Destroy(c->options);
  servers_forget(&c->servers);
  *c = (struct connection){.fd = -1};
}

int connection_close(lua_State *L)
{
  close_halves(check(L));
  return 0;
}

static const char *why_unreachable(const struct connection *c, natsStatus s)
{
  if (s == NATS_TIMEOUT && servers_require_tls(&c->servers))
    return "Timeout. If the server has handshake_first: true, change that to auto";
  return s == NATS_CONNECTION_CLOSED ? HUNG_UP : connection_reason(s);
}

/*** Connects to NATS. The connection finds a server again when it loses one.
 * @tparam {string,...} urls of the servers
 * @tparam[opt] string creds file with credentials
 * @tparam[opt] string ca file with the certificates of trusted authorities
 * @tparam[opt] string inbox_prefix the start of the subjects on which `ask` gets its answers. It
 *   must end in `_INBOX`, which is the default
 * @treturn[1] connection
 * @treturn[2] nil
 * @treturn[2] string why not
 * @treturn[2] boolean true if a server did not answer or was full, so a later try may succeed */
int connection_open(lua_State *L)
{
  struct error e;
  luaL_checktype(L, 1, LUA_TTABLE);
  lua_settop(L, 4);
  struct connection *c = lua_newuserdatauv(L, sizeof *c, 1);
  *c = (struct connection){.fd = -1};
  luaL_setmetatable(L, CONNECTION_TYPE);
  lua_newtable(L);
  lua_setiuservalue(L, -2, 1);
  lua_insert(L, 1); // connection urls creds ca inbox_prefix
  c->inbox_prefix = connection_keep(L, 5);
  struct servers *servers = &c->servers;
  servers->credentials = connection_keep(L, 3);
  servers->authorities = connection_keep(L, 4);
  for (; lua_geti(L, 2, servers->given_count + 1) == LUA_TSTRING; lua_pop(L, 1)) {
    if (servers->given_count == SERVERS_MAX || lua_rawlen(L, -1) >= URL_BYTES)
      return bind_push_result(
        L, error_set(&e, "expected up to %d URLs, each below %d bytes", SERVERS_MAX, URL_BYTES),
        &e);
    servers->given[servers->given_count++] = connection_keep(L, lua_gettop(L));
  }
  if (servers->given_count == 0)
    return luaL_argerror(L, 1, "expected a URL");
  const int failure = unblock_start();
  if (failure != 0)
    return bind_push_result(L, error_set(&e, "cannot start a thread: %s", strerror(failure)), &e);
  servers_find_own(servers);
  /* The first try goes to the server after `current`. Hosts that have no server of their own start
   * anywhere, which spreads them over the servers. */
  servers->current = servers->own >= 0
                       ? (servers->own + servers->given_count - 1) % servers->given_count
                       : (int)(system_clock_us(CLOCK_MONOTONIC) % servers->given_count);
  natsStatus s = NATS_NO_SERVER;
  int may_retry = 0;
  for (int i = 0; i < servers->given_count && s != NATS_OK; i++) {
    s = try_next_server(c);
    may_retry |= is_unreachable(s) || may_be_full(s);
  }
  lua_settop(L, 1);
  if (s == NATS_OK)
    return 1;
  error_set(&e, "%s", c->trouble.text[0] != '\0' ? c->trouble.text : why_unreachable(c, s));
  (void)bind_push_result(L, -1, &e);
  close_halves(c);
  lua_pushboolean(L, may_retry);
  return 3;
}

/*** The server that it is connected to.
 * @treturn ?string its URL, without the login; nil while there is none
 * @treturn ?string the last complaint of a server, such as a missing permission */
int connection_server(lua_State *L)
{
  char url[2 * URL_BYTES];
  struct connection *c = check(L);
  url[0] = '\0';
  if (c->messages != nullptr) {
    note_trouble(c, c->messages);
    (void)natsConnection_GetConnectedUrl(c->messages, url, sizeof url);
  }
  lua_pushstring(L, url[0] != '\0' && has_requests(c) ? url : nullptr);
  lua_pushstring(L, c->trouble.text[0] != '\0' ? c->trouble.text : nullptr);
  return 2;
}

/*** How often the half for requests has found a server again. That server may have other values.
 * @treturn integer */
int connection_reconnects(lua_State *L)
{
  lua_pushinteger(L, check(L)->openings - 1);
  return 1;
}

/*** The longest message that the server takes.
 * @treturn integer bytes */
int connection_max_payload(lua_State *L)
{
  lua_pushinteger(L, natsConnection_GetMaxPayload(check(L)->requests));
  return 1;
}

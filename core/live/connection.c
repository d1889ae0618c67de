/*** A connection to NATS.
 *
 * It has two halves. One carries messages, and the owner polls it, so they pass through no other
 * thread. The other sends requests and blocks for the answers. JetStream stores the cluster's
 * values. Each key has a revision, and a put can require that the revision has not changed.
 * @module live.connection */
#include "base/system.h"
#include "bind/bind.h"
#include "live/live.h"
#include "sim/interrupt.h"
#include "sim/process.h"

#include <nats/nats.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CONNECTION_TYPE "live.connection"

enum {
  SUBJECT_BYTES = 512,
  NAME_BYTES = 256,
  SERVERS_MAX = 16,
  SUBSCRIPTIONS_MAX = 4,
  PROCESSES_MAX = 2,
  ANSWER_MS = 2000,
  PING_MS = 4000, /* a server that misses two pings counts as lost */
  FIRST_DELAY_MS = 50,
  MOST_DOUBLINGS = 7,
  FIRST_TRIES = 10,
  FIRST_WAIT_MS = 300,
  LOOK_US = 50 * 1000 /* the longest wait before a check for interrupts */
};

struct connection {
  natsConnection *messages;
  natsConnection *requests;
  jsCtx *values;
  char bucket[NAME_BYTES]; /* the name of the stream with the values */
  natsSubscription *subscriptions[SUBSCRIPTIONS_MAX];
  int subscription_count;
  _Atomic int fd; /* -1: there is no server now */
  _Atomic int wants_to_write;
};

static struct connection *check(lua_State *L)
{
  return bind_check_self(L, CONNECTION_TYPE);
}

/* Pushes true; or nil and the library's error, without its source location. Returns the number of
 * values. */
static int push_result(lua_State *L, const char *what, natsStatus status)
{
  if (status == NATS_OK)
    return bind_push_result(L, 1, NULL);
  const char *why = nats_GetLastError(NULL), *place = why == NULL ? NULL : strstr(why, "): ");
  if (place != NULL)
    why = place + 3;
  lua_pushnil(L);
  lua_pushfstring(L, "%s: %s", what,
                  why != NULL && *why != '\0' ? why : natsStatus_GetText(status));
  return 2;
}

/* --- the event loop of the messages ------------------------------------- */

static natsStatus attach(void **self, void *loop, natsConnection *nats, natsSock fd)
{
  struct connection *c = loop;
  (void)nats;
  *self = c;
  c->wants_to_write = 1;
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
  return want_read(self, false);
}

/*** Waits for a message, a line or the time-out. Then reads and writes as much as it can.
 * @tparam number seconds
 * @tparam process|nil ... at most two
 * @treturn boolean false when this program was asked to end */
static int wait(lua_State *L)
{
  struct connection *c = check(L);
  int64_t wait_us = bind_check_duration_us(L, 2);
  struct process *processes[PROCESSES_MAX];
  struct pollfd fds[1 + PROCESS_FDS * PROCESSES_MAX];
  int count = 0;
  luaL_argcheck(L, lua_gettop(L) <= 2 + PROCESSES_MAX, 3 + PROCESSES_MAX, "too many processes");
  for (int i = 3; i <= lua_gettop(L); i++)
    if (!lua_isnil(L, i)) {
      processes[count] = luaL_checkudata(L, i, PROCESS_TYPE);
      process_list(processes[count], fds + 1 + PROCESS_FDS * count);
      count++;
    }
  fds[0] = (struct pollfd){.fd = c->fd, .events = c->wants_to_write ? POLLIN | POLLOUT : POLLIN};
  (void)system_poll(fds, 1 + PROCESS_FDS * (nfds_t)count, wait_us < LOOK_US ? wait_us : LOOK_US);
  for (int i = 0; i < count; i++) {
    for (int stream = 0; stream < PROCESS_STREAMS; stream++)
      if (fds[1 + PROCESS_FDS * i + stream].revents != 0)
        (void)process_read(processes[i], (enum process_stream)stream);
    (void)process_flush(processes[i]);
  }
  if (fds[0].revents & (POLLIN | POLLERR | POLLHUP))
    natsConnection_ProcessReadEvent(c->messages);
  if (c->wants_to_write)
    natsConnection_ProcessWriteEvent(c->messages);
  lua_pushboolean(L, !interrupt_came());
  return 1;
}

/* --- opening ------------------------------------------------------------ */

static int64_t delay_ms(natsConnection *nats, int attempts, void *self)
{
  (void)nats;
  (void)self;
  return FIRST_DELAY_MS << (attempts < MOST_DOUBLINGS ? attempts : MOST_DOUBLINGS);
}

/* The arguments of connect. */
struct options {
  const char *servers[SERVERS_MAX]; /* URLs */
  int server_count;
  const char *credentials, *authorities; /* files, or NULL */
};

/* Connects one half. */
static natsStatus open_half(struct connection *c, natsConnection **half, struct options *o)
{
  natsOptions *options = NULL;
  natsStatus s = natsOptions_Create(&options);
  if (s == NATS_OK)
    s = natsOptions_SetServers(options, o->servers, o->server_count);
  if (s == NATS_OK && o->credentials != NULL)
    s = natsOptions_SetUserCredentialsFromFiles(options, o->credentials, NULL);
  if (s == NATS_OK && o->authorities != NULL)
    s = natsOptions_LoadCATrustedCertificates(options, o->authorities);
  if (s == NATS_OK && half == &c->messages)
    s = natsOptions_SetEventLoop(options, c, attach, want_read, want_write, detach);
  if (s == NATS_OK) {
    (void)natsOptions_SetPingInterval(options, PING_MS);
    (void)natsOptions_SetMaxReconnect(options, -1);
    (void)natsOptions_SetCustomReconnectDelay(options, delay_ms, NULL);
    (void)natsOptions_SetSendAsap(options, true);
    s = natsConnection_Connect(half, options);
  }
  natsOptions_Destroy(options);
  return s;
}

static const char *hide_password(const char *url)
{
  const char *host = strrchr(url, '@');
  return host != NULL ? host + 1 : url;
}

/*** Connects to NATS. The connection reconnects by itself when it loses its server.
 * @tparam table options
 * @tparam string options.url of a server, or of several with commas
 * @tparam[opt] string options.creds file with credentials
 * @tparam[opt] string options.ca file with the certificates of trusted authorities
 * @treturn[1] connection
 * @treturn[2] nil
 * @treturn[2] string why not */
static int connect_to(lua_State *L)
{
  luaL_checktype(L, 1, LUA_TTABLE);
  lua_getfield(L, 1, "url");
  lua_getfield(L, 1, "creds");
  lua_getfield(L, 1, "ca");
  const char *urls = luaL_checkstring(L, 2);
  struct options o = {.credentials = lua_tostring(L, 3), .authorities = lua_tostring(L, 4)};
  luaL_checkstack(L, SERVERS_MAX + 4, NULL);
  for (const char *url = urls - 1; url != NULL && o.server_count < SERVERS_MAX;
       url = strchr(url + 1, ','))
    o.servers[o.server_count++] = lua_pushlstring(L, url + 1, strcspn(url + 1, ","));
  struct connection *c = lua_newuserdatauv(L, sizeof *c, 0);
  *c = (struct connection){.fd = -1};
  luaL_setmetatable(L, CONNECTION_TYPE);
  jsOptions options;
  (void)jsOptions_Init(&options);
  options.Wait = ANSWER_MS;
  natsStatus s = open_half(c, &c->requests, &o);
  if (s == NATS_OK)
    s = open_half(c, &c->messages, &o);
  if (s == NATS_OK)
    s = natsConnection_JetStream(&c->values, c->requests, &options);
  return s == NATS_OK ? 1 : push_result(L, hide_password(urls), s);
}

static int close_connection(lua_State *L)
{
  struct connection *c = check(L);
  for (int i = 0; i < c->subscription_count; i++)
    natsSubscription_Destroy(c->subscriptions[i]);
  jsCtx_Destroy(c->values);
  natsConnection_Destroy(c->messages);
  natsConnection_Destroy(c->requests);
  *c = (struct connection){.fd = -1};
  return 0;
}

/*** The server that it is connected to.
 * @treturn string its URL without a password; or nil while there is none */
static int server(lua_State *L)
{
  char url[256] = "";
  natsStatus s = natsConnection_GetConnectedUrl(check(L)->messages, url, sizeof url);
  lua_pushstring(L, s == NATS_OK && *url != '\0' ? hide_password(url) : NULL);
  return 1;
}

/* --- messages ----------------------------------------------------------- */

/*** Subscribes to a subject.
 * @tparam string subject
 * @tparam[opt] string group a queue group: only one of its members gets each message
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
static int subscribe(lua_State *L)
{
  struct connection *c = check(L);
  const char *subject = luaL_checkstring(L, 2), *group = luaL_optstring(L, 3, NULL);
  luaL_argcheck(L, c->subscription_count < SUBSCRIPTIONS_MAX, 2, "too many subscriptions");
  natsSubscription **next = &c->subscriptions[c->subscription_count];
  natsStatus s = group == NULL
                   ? natsConnection_SubscribeSync(next, c->messages, subject)
                   : natsConnection_QueueSubscribeSync(next, c->messages, subject, group);
  c->subscription_count += s == NATS_OK;
  return push_result(L, subject, s);
}

/* Pushes the text of a message, and destroys it. */
static void push_text(lua_State *L, natsMsg *message)
{
  lua_pushlstring(L, natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
  natsMsg_Destroy(message);
}

/*** The next message that has come.
 * @treturn[1] string text
 * @treturn[1] string the subject for the reply; or nil
 * @treturn[1] string its own subject
 * @treturn[2] nil none has come */
static int next(lua_State *L)
{
  struct connection *c = check(L);
  natsMsg *message = NULL;
  for (int i = 0; i < c->subscription_count && message == NULL; i++)
    (void)natsSubscription_NextMsg(&message, c->subscriptions[i], 0);
  if (message == NULL)
    return 0;
  lua_pushstring(L, natsMsg_GetReply(message));   // reply
  lua_pushstring(L, natsMsg_GetSubject(message)); // reply subject
  push_text(L, message);                          // reply subject text
  lua_insert(L, -3);
  return 3;
}

/*** Sends a message. The library buffers it while there is no server.
 * @tparam string subject
 * @tparam string text
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not, as when it is too long */
static int send(lua_State *L)
{
  struct connection *c = check(L);
  const char *subject = luaL_checkstring(L, 2);
  struct slice text = bind_check_slice(L, 3);
  struct error e;
  natsStatus s = natsConnection_Publish(c->messages, subject, text.data, (int)text.length);
  if (s != NATS_MAX_PAYLOAD)
    return push_result(L, subject, s);
  error_set(&e, "a line of %zu bytes is longer than the server allows: max_payload is %" PRId64,
            text.length, natsConnection_GetMaxPayload(c->messages));
  return bind_push_result(L, -1, &e);
}

/*** Sends a request and waits for the answer.
 * @tparam string subject
 * @tparam string text
 * @tparam number seconds
 * @treturn[1] string the answer
 * @treturn[2] nil
 * @treturn[2] string why there is none
 * @treturn[2] boolean true if the subject has no subscriber */
static int ask(lua_State *L)
{
  natsMsg *answer = NULL;
  struct connection *c = check(L);
  const char *subject = luaL_checkstring(L, 2);
  struct slice text = bind_check_slice(L, 3);
  natsStatus s = natsConnection_Request(&answer, c->requests, subject, text.data, (int)text.length,
                                        bind_check_duration_us(L, 4) / 1000);
  if (s != NATS_OK) {
    lua_pushnil(L);
    lua_pushstring(L, natsStatus_GetText(s));
    lua_pushboolean(L, s == NATS_NO_RESPONDERS);
    return 3;
  }
  push_text(L, answer);
  return 1;
}

/* --- values ------------------------------------------------------------- */

/* Creates the bucket, with three replicas if there are enough servers. */
static natsStatus begin_values(struct connection *c, const char *name, kvStore **store)
{
  enum { REPLICAS = 3 };
  char **servers = NULL;
  int count = 0;
  kvConfig config;
  (void)natsConnection_GetServers(c->requests, &servers, &count);
  for (int i = 0; i < count; i++)
    free(servers[i]);
  free(servers);
  (void)kvConfig_Init(&config);
  config.Bucket = name;
  config.Replicas = count < REPLICAS ? 1 : REPLICAS;
  return js_CreateKeyValue(store, c->values, &config);
}

/* Finds the last message of a key, or NULL. Its sequence number is the key's revision. */
static natsStatus find(struct connection *c, const char *key, natsMsg **message)
{
  char stream[SUBJECT_BYTES], subject[SUBJECT_BYTES];
  jsErrCode code = 0;
  (void)snprintf(stream, sizeof stream, "KV_%s", c->bucket);
  (void)snprintf(subject, sizeof subject, "$KV.%s.%s", c->bucket, key);
  *message = NULL;
  natsStatus s = js_GetLastMsg(message, c->values, stream, subject, NULL, &code);
  return s == NATS_NOT_FOUND || code == JSNoMessageFoundErr ? NATS_OK : s;
}

/*** Opens the key-value bucket with this name, or creates it.
 * @tparam string name
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not, as when the servers have no JetStream */
static int find_values(lua_State *L)
{
  struct connection *c = check(L);
  const char *name = luaL_checkstring(L, 2);
  kvStore *store = NULL;
  natsStatus s = NATS_ERR;
  (void)snprintf(c->bucket, sizeof c->bucket, "%s", name);
  /* Retry until a put succeeds, since new servers must elect a leader first. Do not probe with a
   * get: it crashes nats-server 2.9 while another node is still creating the bucket. */
  for (int i = 0; i < FIRST_TRIES && s != NATS_OK; i++) {
    if (i > 0)
      nats_Sleep(FIRST_WAIT_MS);
    s = store != NULL ? NATS_OK : js_KeyValue(&store, c->values, name);
    if (s == NATS_NOT_FOUND)
      s = begin_values(c, name, &store);
    if (s == NATS_OK)
      s = kvStore_PutString(NULL, store, "ready", "");
  }
  const int is_there = store != NULL;
  kvStore_Destroy(store);
  if (is_there || (s != NATS_NO_RESPONDERS && s != NATS_TIMEOUT))
    return push_result(L, name, s);
  lua_pushnil(L);
  lua_pushliteral(L, "the server keeps no values: start it with JetStream, as in nats-server -js");
  return 2;
}

/*** Reads a key from the leader. A deposed leader may return a stale value. To be sure, put the
 * value again at its revision.
 * @tparam string key letters, digits and -_=. only
 * @treturn[1] string
 * @treturn[1] integer its revision
 * @treturn[2] nil
 * @treturn[2] string what went wrong; nil: there is no value */
static int get(lua_State *L)
{
  natsMsg *message;
  const char *key = luaL_checkstring(L, 2);
  natsStatus s = find(check(L), key, &message);
  if (s != NATS_OK)
    return push_result(L, key, s);
  if (message == NULL)
    return 0;
  lua_pushinteger(L, (lua_Integer)natsMsg_GetSequence(message)); // revision
  push_text(L, message);                                         // revision text
  lua_insert(L, -2);
  return 2;
}

/*** Puts a value.
 *
 * Replicated servers before 2.10 check the revision before consensus, so two puts at one revision
 * could both succeed. But they drop a second message with the same id. So the id contains the
 * revision.
 * @tparam string key
 * @tparam string value
 * @tparam[opt] integer revision which the key must have; 0: none
 * @treturn[1] integer the new revision
 * @treturn[2] boolean false the key has another revision
 * @treturn[3] nil
 * @treturn[3] string an error, after which the outcome is unknown */
static int put(lua_State *L)
{
  char subject[SUBJECT_BYTES], id[SUBJECT_BYTES];
  struct connection *c = check(L);
  const char *key = luaL_checkstring(L, 2);
  struct slice value = bind_check_slice(L, 3);
  const lua_Integer revision = luaL_optinteger(L, 4, 0);
  jsPubAck *done = NULL;
  jsPubOptions options;
  jsErrCode code = 0;
  (void)jsPubOptions_Init(&options);
  (void)snprintf(subject, sizeof subject, "$KV.%s.%s", c->bucket, key);
  (void)snprintf(id, sizeof id, "%s:%lld", key, (long long)revision);
  if (revision != 0) {
    options.ExpectLastSubjectSeq = (uint64_t)revision;
    options.MsgId = id;
  } else {
    options.ExpectNoMessage = !lua_isnoneornil(L, 4);
  }
  natsStatus s =
    js_Publish(&done, c->values, subject, value.data, (int)value.length, &options, &code);
  if (code == JSStreamWrongLastSequenceErr || (s == NATS_OK && done->Duplicate))
    lua_pushboolean(L, 0);
  else if (s == NATS_OK)
    lua_pushinteger(L, (lua_Integer)done->Sequence);
  else
    return push_result(L, key, s);
  jsPubAck_Destroy(done);
  return 1;
}

/*** Removes all keys that begin with a word and a dot.
 * @tparam string word
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
static int purge(lua_State *L)
{
  char stream[SUBJECT_BYTES], subject[SUBJECT_BYTES];
  struct connection *c = check(L);
  const char *word = luaL_checkstring(L, 2);
  jsOptions options;
  (void)jsOptions_Init(&options);
  (void)snprintf(stream, sizeof stream, "KV_%s", c->bucket);
  (void)snprintf(subject, sizeof subject, "$KV.%s.%s.>", c->bucket, word);
  options.Stream.Purge.Subject = subject;
  return push_result(L, word, js_PurgeStream(c->values, stream, &options, NULL));
}

void bind_connection(lua_State *L)
{
  static const luaL_Reg methods[] = {{"ask", ask},
                                     {"find_values", find_values},
                                     {"get", get},
                                     {"next", next},
                                     {"purge", purge},
                                     {"put", put},
                                     {"send", send},
                                     {"server", server},
                                     {"subscribe", subscribe},
                                     {"wait", wait},
                                     {NULL, NULL}};
  static const luaL_Reg meta[] = {{"__gc", close_connection}, {NULL, NULL}};
  bind_new_type(L, CONNECTION_TYPE, meta, methods);
  lua_pushcfunction(L, connect_to);
}

/*** The cluster's values, which JetStream stores. Each key has a revision, and a put can require
 * that the revision has not changed. These are methods of a connection.
 * @module live.values */
#include "bind/bind.h"
#include "live/connection.h"

#include <stdlib.h>

enum { FIRST_WAIT_MS = 300 };

static struct connection *check(lua_State *L)
{
  return bind_check_self(L, CONNECTION_TYPE);
}

/* The subject of a key. It stays on the stack. */
static const char *push_subject(lua_State *L, const char *key)
{
  const struct connection *c = check(L);
  luaL_argcheck(L, c->bucket != NULL, 1, "call find_values first");
  return lua_pushfstring(L, "$KV.%s.%s", c->bucket, key);
}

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

/*** Opens the key-value bucket with this name, or creates it.
 * @tparam string name
 * @tparam integer tries
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not, as when the servers have no JetStream */
int values_find(lua_State *L)
{
  struct connection *c = check(L);
  const char *name = luaL_checkstring(L, 2);
  const lua_Integer tries = luaL_checkinteger(L, 3);
  kvStore *store = NULL;
  natsStatus s = NATS_ERR;
  if (c->bucket == NULL || strcmp(c->bucket, name) != 0)
    c->bucket = connection_keep(L, 2);
  /* Retry until a put succeeds, since new servers must elect a leader first. Do not probe with a
   * get: it crashes nats-server 2.9 while another node is still creating the bucket. */
  for (int i = 0; i < tries && s != NATS_OK; i++) {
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
    return connection_push_result(L, name, s);
  lua_pushnil(L);
  lua_pushliteral(L, "the server keeps no values: start it with JetStream, as in nats-server -js, "
                     "and a majority of the servers if there are several");
  return 2;
}

/*** Reads a key from the leader. A deposed leader may return a stale value. To be sure, put the
 * value again at its revision.
 * @tparam string key letters, digits and -_=. only
 * @treturn[1] string
 * @treturn[1] integer its revision
 * @treturn[2] nil
 * @treturn[2] string what went wrong; nil: there is no value */
int values_get(lua_State *L)
{
  natsMsg *message = NULL; /* the key's last one; its sequence number is the revision */
  const struct connection *c = check(L);
  const char *subject = push_subject(L, luaL_checkstring(L, 2));
  jsErrCode code = 0;
  natsStatus s = js_GetLastMsg(&message, c->values, lua_pushfstring(L, "KV_%s", c->bucket), subject,
                               NULL, &code);
  if (code == JSNoMessageFoundErr)
    return 0;
  if (s != NATS_OK)
    return connection_push_result(L, c->bucket, s);
  lua_pushlstring(L, natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
  lua_pushinteger(L, (lua_Integer)natsMsg_GetSequence(message));
  natsMsg_Destroy(message);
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
int values_put(lua_State *L)
{
  struct connection *c = check(L);
  const char *key = luaL_checkstring(L, 2);
  struct slice value = bind_check_slice(L, 3);
  const lua_Integer revision = luaL_optinteger(L, 4, 0);
  const int is_conditional = !lua_isnoneornil(L, 4);
  const char *subject = push_subject(L, key);
  jsPubAck *done = NULL;
  jsPubOptions options;
  jsErrCode code = 0;
  (void)jsPubOptions_Init(&options);
  if (revision != 0) {
    options.ExpectLastSubjectSeq = (uint64_t)revision;
    options.MsgId = lua_pushfstring(L, "%s:%I", key, (LUAI_UACINT)revision);
  } else {
    options.ExpectNoMessage = is_conditional;
  }
  natsStatus s =
    js_Publish(&done, c->values, subject, value.data, (int)value.length, &options, &code);
  if (code == JSStreamWrongLastSequenceErr || (s == NATS_OK && done->Duplicate))
    lua_pushboolean(L, 0);
  else if (s == NATS_OK)
    lua_pushinteger(L, (lua_Integer)done->Sequence);
  else
    return connection_push_result(L, c->bucket, s);
  jsPubAck_Destroy(done);
  return 1;
}

/*** Removes all keys that begin with a word and a dot.
 * @tparam string word
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
int values_purge(lua_State *L)
{
  struct connection *c = check(L);
  const char *word = luaL_checkstring(L, 2);
  jsOptions options;
  (void)jsOptions_Init(&options);
  options.Stream.Purge.Subject = push_subject(L, lua_pushfstring(L, "%s.>", word));
  const char *stream = lua_pushfstring(L, "KV_%s", c->bucket);
  return connection_push_result(L, word, js_PurgeStream(c->values, stream, &options, NULL));
}

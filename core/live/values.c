/*** The cluster's values, which JetStream stores. Each key has a revision, and a put can require
 * that the revision has not changed. These are methods of a connection.
 * @module live.values */
#include "bind/bind.h"
#include "live/connection.h"

#include <string.h>

static struct connection *check(lua_State *L)
{
  return bind_check_self(L, CONNECTION_TYPE);
}

/* Pushes the subject of a key, and returns it. It is valid while it stays on the stack. */
static const char *push_subject(lua_State *L, const char *key)
{
  const struct connection *c = check(L);
  luaL_argcheck(L, c->bucket != nullptr, 1, "call use_bucket first");
  return lua_pushfstring(L, "$KV.%s.%s", c->bucket, key);
}

/*** Names the key-value bucket of the other methods. live.stream creates it.
 * @tparam string name */
int values_use_bucket(lua_State *L)
{
  struct connection *c = check(L);
  luaL_checktype(L, 2, LUA_TSTRING);
  c->bucket = connection_keep(L, 2);
  return 0;
}

/* Returns the name of the limit at which the last put has failed, or NULL. A stream's limits have
 * no error codes of their own, so we match the error's text. */
static const char *reached_limit(jsErrCode code)
{
  const char *text = nats_GetLastError(nullptr);
  if (code == JSInsufficientResourcesErr)
    return "the server's max_file_store or max_memory_store";
  if (code == JSAccountResourcesExceededErr)
    return "the account's storage limit";
  if (code != JSStreamStoreFailedErr || text == nullptr)
    return nullptr;
  if (strstr(text, "maximum bytes exceeded") != nullptr)
    return "the stream's max_bytes";
  return strstr(text, "maximum messages exceeded") != nullptr ? "the stream's max_msgs" : nullptr;
}

/* Returns whether a put has failed because another put came first. NATS 2.11 adds codes for an
 * earlier put that is still being replicated. */
static bool is_conflict(int code)
{
  enum { SAME_ID_IN_FLIGHT = 10158, SAME_KEY_IN_FLIGHT = 10164 };
  return code == JSStreamWrongLastSequenceErr || code == SAME_ID_IN_FLIGHT ||
         code == SAME_KEY_IN_FLIGHT;
}

static int push_put_error(lua_State *L, const char *subject, natsStatus status, jsErrCode code)
{
  const struct connection *c = check(L);
  const char *limit = reached_limit(code), *denial = connection_denial(c, subject, status);
  if (limit == nullptr && denial == nullptr)
    return connection_push_result(L, c->bucket, status);
  lua_pushnil(L);
  if (limit != nullptr)
    lua_pushfstring(L, "the store of the bucket %s is full: raise %s", c->bucket, limit);
  else
    lua_pushstring(L, denial);
  lua_pushboolean(L, limit != nullptr);
  lua_pushboolean(L, code == JSAccountResourcesExceededErr);
  return 4;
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
  natsMsg *message = nullptr; /* the key's last message; its sequence number is the revision */
  const struct connection *c = check(L);
  const char *subject = push_subject(L, luaL_checkstring(L, 2));
  jsErrCode code = 0;
  natsStatus s = js_GetLastMsg(&message, c->values, lua_pushfstring(L, "KV_%s", c->bucket), subject,
                               nullptr, &code);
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
 * Before NATS 2.10, replicated servers check the revision before consensus, so two puts at the same
 * revision could both succeed. But those servers drop a second message with the same message id, so
 * we send an id that contains the revision. Later servers must get no id, since they remember the
 * id of a failed put, and would then refuse every put at that revision.
 * @tparam string key
 * @tparam string value
 * @tparam[opt] integer revision the revision that the key must have; 0 if it must not exist
 * @tparam[opt] boolean needs_id whether a server may be older than 2.10
 * @treturn[1] integer the new revision
 * @treturn[2] boolean false the key has another revision
 * @treturn[3] nil
 * @treturn[3] string an error, after which the outcome is unknown
 * @treturn[3] ?boolean true if the store is full
 * @treturn[3] ?boolean true if NATS may have erased the key */
int values_put(lua_State *L)
{
  struct connection *c = check(L);
  const char *key = luaL_checkstring(L, 2);
  struct slice value = bind_check_slice(L, 3);
  const lua_Integer revision = luaL_optinteger(L, 4, 0);
  const bool is_conditional = !lua_isnoneornil(L, 4), needs_id = lua_toboolean(L, 5);
  const char *subject = push_subject(L, key);
  jsPubAck *done = nullptr;
  jsPubOptions options;
  jsErrCode code = 0;
  (void)jsPubOptions_Init(&options);
  if (revision != 0) {
    options.ExpectLastSubjectSeq = (uint64_t)revision;
    if (needs_id)
      options.MsgId = lua_pushfstring(L, "%s:%I", key, (LUAI_UACINT)revision);
  } else {
    options.ExpectNoMessage = is_conditional;
  }
  natsStatus s =
    js_Publish(&done, c->values, subject, value.data, (int)value.length, &options, &code);
  if (is_conflict((int)code) || (s == NATS_OK && done->Duplicate))
    lua_pushboolean(L, 0);
  else if (s == NATS_OK)
    lua_pushinteger(L, (lua_Integer)done->Sequence);
  else
    return push_put_error(L, subject, s, code);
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
  return connection_push_result(L, word, js_PurgeStream(c->values, stream, &options, nullptr));
}

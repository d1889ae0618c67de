/*** Waits for, receives and sends the messages of a connection. These are methods of a connection.
 * @module live.messages */
#include "live/messages.h"

#include "base/system.h"
#include "bind/bind.h"
#include "live/unblock.h"
#include "sim/interrupt.h"

#include <inttypes.h>
#include <string.h>

enum { UNSENT_BYTES = 64 << 20 }; /* the most that may wait for a slow server */

static struct connection *check(lua_State *L)
{
  return bind_check_self(L, CONNECTION_TYPE);
}

/* --- waiting ------------------------------------------------------------ */

/* Lets the library read or write. With TLS that can block, and then its pings stop too. So the
 * deadline ends the connection at about the time when they would have. */
static void process_event(struct connection *c, void (*process)(natsConnection *))
{
  const int64_t stale_us = c->heard_us + STALL_MS * INT64_C(1000);
  const int64_t earliest_us = system_clock_us(CLOCK_MONOTONIC) + ANSWER_MS * INT64_C(1000);
  unblock_at(stale_us > earliest_us ? stale_us : earliest_us, c->fd);
  process(c->messages);
  unblock_never();
}

bool messages_turn(struct connection *c, struct program *const *programs, int count,
                   int64_t wait_us)
{
  struct pollfd fds[1 + PROCESS_FDS * PROCESSES_MAX];
  for (int i = 0; i < count; i++) {
    input_flush(&programs[i]->input, &programs[i]->process);
    process_list(&programs[i]->process, fds + 1 + PROCESS_FDS * i);
  }
  if (c->wants_to_write && c->fd >= 0)
    process_event(c, natsConnection_ProcessWriteEvent);
  fds[0] = (struct pollfd){.fd = c->fd, .events = c->wants_to_write ? POLLIN | POLLOUT : POLLIN};
  bool has_only_messages =
    system_poll(fds, 1 + PROCESS_FDS * (nfds_t)count, wait_us < LOOK_US ? wait_us : LOOK_US) > 0;
  for (int i = 0; i < count; i++) {
    for (int stream = 0; stream < PROCESS_STREAMS; stream++) {
      if (fds[1 + PROCESS_FDS * i + stream].revents == 0)
        continue;
      const bool has_read = process_read(&programs[i]->process, (enum process_stream)stream) > 0;
      if (!has_read || i > 0 || stream != PROCESS_OUT)
        has_only_messages = false;
    }
  }
  if (fds[0].revents & (POLLIN | POLLERR | POLLHUP)) {
    c->heard_us = system_clock_us(CLOCK_MONOTONIC);
    process_event(c, natsConnection_ProcessReadEvent);
  }
  return has_only_messages;
}

int messages_check_processes(lua_State *L, int first, struct program **programs)
{
  int count = 0;
  luaL_argcheck(L, lua_gettop(L) < first + PROCESSES_MAX, first + PROCESSES_MAX,
                "too many processes");
  for (int i = first; i <= lua_gettop(L); i++)
    if (!lua_isnil(L, i))
      programs[count++] = luaL_checkudata(L, i, PROCESS_TYPE);
  return count;
}

int messages_push_state(lua_State *L, const struct connection *c)
{
  lua_pushboolean(L, !interrupt_came());
  if (c->fd < 0)
    return 1;
  lua_pushinteger(L, c->openings);
  return 2;
}

/*** Writes what is queued, waits for a message, a line or the time-out, and reads.
 * It first connects again, if that is due.
 * @tparam number seconds
 * @tparam process|nil ... at most two
 * @treturn boolean false when this program was asked to end
 * @treturn ?integer the number of this connection to a server; nil while there is none */
int messages_wait(lua_State *L)
{
  struct connection *c = check(L);
  const int64_t wait_us = bind_check_duration_us(L, 2);
  struct program *programs[PROCESSES_MAX];
  const int count = messages_check_processes(L, 3, programs);
  connection_restore(c);
  (void)messages_turn(c, programs, count, wait_us);
  return messages_push_state(L, c);
}

/* --- subscriptions ------------------------------------------------------ */

static struct subscription *find_subscription(struct connection *c, const char *subject)
{
  for (int i = 0; i < c->subscription_count; i++)
    if (strcmp(c->subscriptions[i].subject, subject) == 0)
      return &c->subscriptions[i];
  return nullptr;
}

/* Returns the subscription whose subject is the method's argument. Raises. */
static struct subscription *check_subscription(lua_State *L)
{
  struct subscription *s = find_subscription(check(L), luaL_checkstring(L, 2));
  luaL_argcheck(L, s != nullptr, 2, "expected the subject of a subscription");
  return s;
}

/*** Subscribes to a subject, at this server and at all later ones.
 * @tparam string subject
 * @tparam[opt] string group a queue group: only one of its members gets each message
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
int messages_subscribe(lua_State *L)
{
  struct connection *c = check(L);
  struct subscription *earlier = find_subscription(c, luaL_checkstring(L, 2));
  if (earlier != nullptr && earlier->has_ended) {
    earlier->has_ended = false;
    const natsStatus status = c->fd < 0 ? NATS_OK : connection_listen(c, earlier);
    earlier->has_ended = status != NATS_OK;
    return connection_push_result(L, earlier->subject, status);
  }
  luaL_argcheck(L, c->subscription_count < SUBSCRIPTIONS_MAX, 2, "too many subscriptions");
  lua_settop(L, 3);
  struct subscription *new = &c->subscriptions[c->subscription_count];
  *new = (struct subscription){.subject = connection_keep(L, 2), .group = connection_keep(L, 3)};
  natsStatus s = c->fd < 0 ? NATS_OK : connection_listen(c, new);
  c->subscription_count += s == NATS_OK;
  return connection_push_result(L, new->subject, s);
}

/*** Ends a subscription, and loses its messages that were not taken. A later `subscribe` to that
 * subject has the same group.
 * @tparam string subject */
int messages_unsubscribe(lua_State *L)
{
  struct subscription *s = check_subscription(L);
  natsSubscription_Destroy(s->current);
  s->current = nullptr;
  s->has_ended = true;
  return 0;
}

/* --- receiving ---------------------------------------------------------- */

static void push_text(lua_State *L, natsMsg *message)
{
  lua_pushlstring(L, natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
}

/* Takes a message that has come, or returns NULL. Notes the server's notices that a request had no
 * receiver. An empty subscription is not asked, since the library would format an error. */
static natsMsg *take_message(struct subscription *subscription)
{
  natsMsg *message = nullptr;
  natsStatus s = NATS_NO_RESPONDERS;
  int count = 0;
  while ((s == NATS_NO_RESPONDERS || s == NATS_SLOW_CONSUMER) &&
         natsSubscription_GetPending(subscription->current, &count, nullptr) == NATS_OK &&
         count > 0) {
    s = natsSubscription_NextMsg(&message, subscription->current, 0);
    subscription->had_no_receiver |= s == NATS_NO_RESPONDERS;
  }
  return message;
}

/*** Whether a request that expects its answer on this subscription has found no receiver, since the
 * last call. `next` skips such notices.
 * @tparam string subject
 * @treturn boolean */
int messages_had_no_receiver(lua_State *L)
{
  struct subscription *s = check_subscription(L);
  lua_pushboolean(L, s->had_no_receiver);
  s->had_no_receiver = false;
  return 1;
}

natsMsg *messages_peek(struct connection *c)
{
  for (int i = 0; i < c->subscription_count && c->first == nullptr; i++)
    if (c->subscriptions[i].current != nullptr)
      c->first = take_message(&c->subscriptions[i]);
  return c->first;
}

/*** The next message that has come. Earlier subscriptions go first.
 * @treturn[1] string text
 * @treturn[1] string the subject for the reply; or nil
 * @treturn[1] string its own subject
 * @treturn[2] nil none has come */
int messages_next(lua_State *L)
{
  struct connection *c = check(L);
  natsMsg *message = messages_peek(c);
  if (message == nullptr)
    return 0;
  push_text(L, message);
  lua_pushstring(L, natsMsg_GetReply(message));
  lua_pushstring(L, natsMsg_GetSubject(message));
  connection_drop_first(c);
  return 3;
}

/* --- sending ------------------------------------------------------------ */

/* Returns NATS_OK if the half for messages can take another one; or else fills `why`. */
static natsStatus check_room(const struct connection *c, struct error *why)
{
  if (c->fd < 0 || c->messages == nullptr) {
    error_set(why, "there is no server");
    return NATS_NO_SERVER;
  }
  if (natsConnection_Buffered(c->messages) > UNSENT_BYTES) {
    error_set(why, "the server takes messages too slowly");
    return NATS_INSUFFICIENT_BUFFER;
  }
  return NATS_OK;
}

/* Fills `why` if the library has not taken a message. Returns the status. */
static natsStatus explain(const struct connection *c, natsStatus s, struct slice text,
                          struct error *why)
{
  if (s == NATS_MAX_PAYLOAD)
    error_set(why, "%zu bytes are more than the server allows: max_payload is %" PRId64,
              text.length, natsConnection_GetMaxPayload(c->messages));
  else if (s != NATS_OK)
    error_set(why, "%s", connection_reason(s));
  return s;
}

natsStatus messages_publish(struct connection *c, const char *subject, const char *inbox,
                            struct slice text, struct error *why)
{
  natsStatus s = check_room(c, why);
  if (s != NATS_OK)
    return s;
  const int length = (int)text.length;
  s = inbox == nullptr
        ? natsConnection_Publish(c->messages, subject, text.data, length)
        : natsConnection_PublishRequest(c->messages, subject, inbox, text.data, length);
  return explain(c, s, text, why);
}

enum { HEADERS_INDEX = 5 }; /* the last argument of `send` and of `ask` */

/* Makes a message with the method's headers, which must be nil or a table of strings. The caller
 * destroys the message, also after a failure. */
static natsStatus compose(lua_State *L, const char *subject, const char *inbox, struct slice text,
                          natsMsg **message)
{
  natsStatus s = natsMsg_Create(message, subject, inbox, text.data, (int)text.length);
  if (!lua_istable(L, HEADERS_INDEX))
    return s;
  for (lua_pushnil(L); s == NATS_OK && lua_next(L, HEADERS_INDEX) != 0; lua_pop(L, 1))
    s = lua_type(L, -2) == LUA_TSTRING && lua_type(L, -1) == LUA_TSTRING
          ? natsMsgHeader_Set(*message, lua_tostring(L, -2), lua_tostring(L, -1))
          : NATS_INVALID_ARG;
  return s;
}

static natsStatus publish_with_headers(lua_State *L, const char *subject, const char *inbox,
                                       struct slice text, struct error *why)
{
  struct connection *c = check(L);
  natsStatus s = check_room(c, why);
  if (s != NATS_OK)
    return s;
  natsMsg *message = nullptr;
  s = compose(L, subject, inbox, text, &message);
  if (s == NATS_OK)
    s = natsConnection_PublishMsg(c->messages, message);
  natsMsg_Destroy(message);
  return explain(c, s, text, why);
}

/*** The bytes that wait for the server.
 * @treturn integer */
int messages_unsent(lua_State *L)
{
  const struct connection *c = check(L);
  const int count = c->messages == nullptr ? 0 : natsConnection_Buffered(c->messages);
  lua_pushinteger(L, count < 0 ? 0 : count);
  return 1;
}

/*** Sends a message, or drops it.
 * @tparam string subject
 * @tparam string text
 * @tparam[opt] string inbox the subject for replies
 * @tparam[opt] {[string]=string} headers
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why it is dropped
 * @treturn[2] boolean true if it is too long */
int messages_send(lua_State *L)
{
  struct connection *c = check(L);
  const char *subject = luaL_checkstring(L, 2);
  struct slice text = bind_check_slice(L, 3);
  const char *inbox = luaL_optstring(L, 4, nullptr);
  struct error e;
  const natsStatus s = lua_istable(L, HEADERS_INDEX)
                         ? publish_with_headers(L, subject, inbox, text, &e)
                         : messages_publish(c, subject, inbox, text, &e);
  if (s != NATS_MAX_PAYLOAD)
    return bind_push_result(L, s == NATS_OK ? 1 : -1, &e);
  (void)bind_push_result(L, -1, &e);
  lua_pushboolean(L, 1);
  return 3;
}

/*** Sends a request and waits for the answer.
 * @tparam string subject
 * @tparam string text
 * @tparam number seconds
 * @tparam[opt] {[string]=string} headers
 * @treturn[1] string the answer
 * @treturn[2] nil
 * @treturn[2] string why there is none
 * @treturn[2] boolean true if the subject has no subscriber
 * @treturn[2] boolean true if a permission is missing */
int messages_ask(lua_State *L)
{
  natsMsg *request = nullptr, *answer = nullptr;
  struct connection *c = check(L);
  const char *subject = luaL_checkstring(L, 2);
  struct slice text = bind_check_slice(L, 3);
  const int64_t wait_ms = bind_check_duration_us(L, 4) / 1000 + 1;
  natsStatus s = compose(L, subject, nullptr, text, &request);
  if (s == NATS_OK)
    s = natsConnection_RequestMsg(&answer, c->requests, request, wait_ms);
  natsMsg_Destroy(request);
  if (s != NATS_OK) {
    const char *denial = connection_denial(c, subject, s);
    lua_pushnil(L);
    lua_pushstring(L, denial != nullptr ? denial : natsStatus_GetText(s));
    lua_pushboolean(L, s == NATS_NO_RESPONDERS);
    lua_pushboolean(L, denial != nullptr);
    return 4;
  }
  push_text(L, answer);
  natsMsg_Destroy(answer);
  return 1;
}

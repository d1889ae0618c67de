/*** The C half of ./live: a connection to NATS, programs, and the lines that pass between them.
 * @module live.core */
#include "bind/bind.h"
#include "live/lane.h"
#include "live/live.h"
#include "live/messages.h"
#include "live/rules.h"
#include "node/live_protocol.h"
#include "node/statement.h"
#include "wire/envelope.h"

/*** Splits a message into sender, receiver and body.
 * @tparam string line
 * @treturn[1] string src
 * @treturn[1] string dest
 * @treturn[1] string body
 * @treturn[2] nil
 * @treturn[2] string what is wrong with the line */
static int envelope(lua_State *L)
{
  static thread_local struct envelope read;
  struct error e;
  if (envelope_read(&read, bind_check_slice(L, 1), &e) != 0)
    return bind_push_result(L, -1, &e);
  lua_pushlstring(L, read.src.data, read.src.length);
  lua_pushlstring(L, read.dest.data, read.dest.length);
  lua_pushlstring(L, read.body.data, read.body.length);
  return 3;
}

/*** Whether NATS can have a subject: it is not too long, and has no space and no empty part.
 * @tparam string subject
 * @treturn boolean */
static int is_subject(lua_State *L)
{
  lua_pushboolean(L, rules_is_subject(bind_check_slice(L, 1)));
  return 1;
}

/*** Whether a subject is private, in this cluster or in another.
 * @tparam string subject
 * @treturn boolean */
static int is_private(lua_State *L)
{
  lua_pushboolean(L, rules_is_private(bind_check_slice(L, 1)));
  return 1;
}

/*** Whether a receiver is a client of NATS.
 * @tparam string dest
 * @treturn boolean */
static int is_client(lua_State *L)
{
  lua_pushboolean(L, rules_is_client(bind_check_slice(L, 1)));
  return 1;
}

/*** The name of a client of NATS, for `src` and `dest`.
 * @tparam string inbox the subject on which it expects the answer
 * @treturn string */
static int client(lua_State *L)
{
  lua_pushstring(L, rules_client_prefix(bind_check_slice(L, 1)).data);
  lua_pushvalue(L, 1);
  lua_concat(L, 2);
  return 1;
}

/*** The subject on which a client of NATS gets its answer.
 * @tparam string client its name
 * @tparam {string,...} services the names of the services
 * @treturn[1] string
 * @treturn[2] nil
 * @treturn[2] boolean true if we must not publish there; false if NATS has no such subject */
static int inbox(lua_State *L)
{
  char subject[SUBJECT_BYTES + 1];
  luaL_checktype(L, 2, LUA_TTABLE);
  const enum inbox_kind kind = rules_find_inbox(L, 2, bind_check_slice(L, 1), subject);
  if (kind == INBOX_ALLOWED) {
    lua_pushstring(L, subject);
    return 1;
  }
  lua_pushnil(L);
  lua_pushboolean(L, kind == INBOX_FORBIDDEN);
  return 2;
}

/*** Makes the usual request of a NATS client a message with the msg_id 1, without decoding it.
 * @tparam string body
 * @tparam string inbox where the sender expects the answer
 * @tparam string id the receiver, which needs no escapes
 * @treturn ?string the message; nil if the request is malformed or unusual */
static int wrap(lua_State *L)
{
  struct slice line;
  if (!rules_wrap(bind_check_slice(L, 1), bind_check_slice(L, 2), bind_check_slice(L, 3), &line))
    return 0;
  lua_pushlstring(L, line.data, line.length);
  return 1;
}

/*** Whether a body may have a type that begins with `live_`. This does not decode it.
 * @tparam string body
 * @treturn boolean */
static int may_be_for_host(lua_State *L)
{
  lua_pushboolean(L, rules_may_be_for_host(bind_check_slice(L, 1)));
  return 1;
}

/*** Whether a message to a node or a service is neither one of Raft's nor an error.
 * @tparam string body
 * @treturn boolean */
static int is_other_traffic(lua_State *L)
{
  lua_pushboolean(L, rules_is_other_traffic(bind_check_slice(L, 1)));
  return 1;
}

static void push_measure(lua_State *L, const struct statement *s)
{
  lua_createtable(L, 0, 3);
  lua_pushliteral(L, "measure");
  lua_setfield(L, -2, "kind");
  lua_pushlstring(L, s->subject.data, s->subject.length);
  lua_setfield(L, -2, "name");
  lua_pushlstring(L, s->value.data, s->value.length);
  lua_setfield(L, -2, "value");
}

/*** Reads a line of a program's diagnostics.
 * @tparam string line
 * @treturn ?string its text for the log; nil if it is only a statement
 * @treturn ?table the typed fact that it has for the live host, with `kind` and that kind's fields.
 *   A measure has the kind "measure", and the strings `name` and `value`. A record of the
 *   first protocol, whose nodes do not check the host's, has the kind "other protocol" */
static int diagnostic(lua_State *L)
{
  const struct diagnostic d = statement_receive(bind_check_slice(L, 1));
  if (d.has_text) {
    lua_pushlstring(L, d.text[0].data, d.text[0].length);
    lua_pushlstring(L, d.text[1].data, d.text[1].length);
    lua_concat(L, 2);
  } else {
    lua_pushnil(L);
  }
  if (!d.has_statement)
    return 1;
  if (d.statement.kind == STATEMENT_MEASURE) {
    push_measure(L, &d.statement);
    return 2;
  }
  if (d.statement.kind == STATEMENT_HAS && !d.has_text) {
    lua_createtable(L, 0, 1);
    lua_pushliteral(L, "other protocol");
    lua_setfield(L, -2, "kind");
    return 2;
  }
  const struct declaration_kind *kind = declaration_kind_of(&d.statement);
  const bool is_for_host = kind != nullptr && kind->use & FOR_LIVE_HOST;
  return is_for_host && bind_push_declaration(L, &d.statement) ? 2 : 1;
}

/* Makes the type of connections. Pushes the function that opens one. */
static void bind_connection(lua_State *L)
{
  static const luaL_Reg methods[] = {{"ask", messages_ask},
                                     {"carry", lane_carry},
                                     {"had_no_receiver", messages_had_no_receiver},
                                     {"max_payload", connection_max_payload},
                                     {"next", messages_next},
                                     {"reconnects", connection_reconnects},
                                     {"send", messages_send},
                                     {"server", connection_server},
                                     {"subscribe", messages_subscribe},
                                     {"unsent", messages_unsent},
                                     {"unsubscribe", messages_unsubscribe},
                                     {"wait", messages_wait},
                                     {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", connection_close}, {nullptr, nullptr}};
  bind_new_type(L, CONNECTION_TYPE, meta, methods);
  lua_pushcfunction(L, connection_open);
}

int bind_live(lua_State *L)
{
  static const luaL_Reg functions[] = {{"client", client},
                                       {"envelope", envelope},
                                       {"inbox", inbox},
                                       {"is_client", is_client},
                                       {"is_other_traffic", is_other_traffic},
                                       {"is_private", is_private},
                                       {"is_subject", is_subject},
                                       {"diagnostic", diagnostic},
                                       {"may_be_for_host", may_be_for_host},
                                       {"wrap", wrap},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  lua_pushinteger(L, SUBJECT_BYTES);
  lua_setfield(L, -2, "SUBJECT_BYTES");
  lua_pushliteral(L, PUBLIC_PREFIX);
  lua_setfield(L, -2, "PUBLIC_PREFIX");
  lua_pushliteral(L, PRIVATE_PREFIX);
  lua_setfield(L, -2, "PRIVATE_PREFIX");
  lua_pushliteral(L, MEASURES_VARIABLE);
  lua_setfield(L, -2, "MEASURES_VARIABLE");
  lua_pushliteral(L, LIVE_PROTOCOL);
  lua_setfield(L, -2, "PROTOCOL");
  lua_pushliteral(L, LIVE_PROTOCOL_REFUSAL);
  lua_setfield(L, -2, "PROTOCOL_REFUSAL");
  bind_base64(L);
  bind_files(L);
  bind_os(L);
  bind_processes(L);
  bind_connection(L);
  lua_setfield(L, -2, "connect");
  return 1;
}

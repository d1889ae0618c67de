/*** The C half of ./live: a connection to NATS, programs, and the lines that pass between them.
 * @module live.core */
#include "bind/bind.h"
#include "live/live.h"
#include "node/statement.h"
#include "wire/envelope.h"
#include "wire/json_read.h"

enum { SUBJECT_BYTES = 900 }; /* a server hangs up after a longer line than its max_control_line */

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

static int begins_with(struct slice s, struct slice start)
{
  return s.length >= start.length && memcmp(s.data, start.data, start.length) == 0;
}

/*** Whether NATS can have a subject: it is not too long, and has no space and no empty part.
 * @tparam string subject
 * @treturn boolean */
static int is_subject(lua_State *L)
{
  const struct slice s = bind_check_slice(L, 1);
  int is_good = s.length <= SUBJECT_BYTES;
  unsigned char last = '.';
  for (size_t i = 0; i < s.length && is_good; i++) {
    const unsigned char c = (unsigned char)s.data[i];
    is_good = c > ' ' && c != 0x7f && !(c == '.' && last == '.');
    last = c;
  }
  lua_pushboolean(L, is_good && last != '.');
  return 1;
}

/* Whether an inbox is the usual kind, and stands in a JSON string as it is. */
static int is_plain_inbox(struct slice inbox)
{
  for (size_t i = 0; i < inbox.length; i++)
    if (inbox.data[i] <= ' ' || inbox.data[i] > '~' || inbox.data[i] == '"' ||
        inbox.data[i] == '\\')
      return 0;
  return begins_with(inbox, SLICE("_INBOX."));
}

/* Reads a body. Returns whether it has a type that is not the host's, and neither a msg_id nor
 * an in_reply_to. */
static int is_plain_request(struct json_reader *r)
{
  struct slice key, type;
  int has_type = 0, more = -1;
  if (json_peek(r) != JSON_OBJECT || json_enter(r) != 0)
    return 0;
  while ((more = json_next_key(r, &key)) == 1) {
    if (slice_equal(key, SLICE("type"))) {
      if (json_peek(r) != JSON_STRING || json_read_string(r, &type) != 0 ||
          begins_with(type, SLICE("live_")))
        return 0;
      has_type = 1;
    } else if (slice_equal(key, SLICE("msg_id")) || slice_equal(key, SLICE("in_reply_to")) ||
               json_skip(r) != 0) {
      return 0;
    }
  }
  return more == 0 && has_type;
}

/*** Makes the usual request of a NATS client a message with the msg_id 1, without decoding it.
 * @tparam string body
 * @tparam string inbox the sender
 * @tparam string id the receiver, which needs no escapes
 * @treturn ?string the message; nil if the request is malformed or unusual */
static int wrap(lua_State *L)
{
  const struct slice body = bind_check_slice(L, 1), inbox = bind_check_slice(L, 2),
                     id = bind_check_slice(L, 3);
  struct bytes scratch = {};
  struct json_reader r;
  json_reader_init(&r, body, JSON_MAX_DEPTH - 1, &scratch);
  int is_plain = is_plain_inbox(inbox) && is_plain_request(&r);
  const size_t end = json_position(&r);
  is_plain = is_plain && json_end(&r) == 0;
  bytes_free(&scratch);
  if (!is_plain)
    return 0;
  const struct slice parts[] = {SLICE("{\"src\":\""),    inbox,
                                SLICE("\",\"dest\":\""), id,
                                SLICE("\",\"body\":"),   {body.data, end - 1},
                                SLICE(",\"msg_id\":1}}")};
  luaL_Buffer line;
  luaL_buffinit(L, &line);
  for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
    luaL_addlstring(&line, parts[i].data, parts[i].length);
  luaL_pushresult(&line);
  return 1;
}

/*** Reads a line of a program's diagnostics.
 * @tparam string line
 * @treturn ?string its text for the log; nil if it is only a statement
 * @treturn ?string the kind of its statement, such as "measure"; nil if it has none
 * @treturn ?string the subject
 * @treturn ?string the value */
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
  lua_pushstring(L, statement_names[d.statement.kind]);
  lua_pushlstring(L, d.statement.subject.data, d.statement.subject.length);
  lua_pushlstring(L, d.statement.value.data, d.statement.value.length);
  return 4;
}

int bind_live(lua_State *L)
{
  static const luaL_Reg functions[] = {{"envelope", envelope},
                                       {"is_subject", is_subject},
                                       {"diagnostic", diagnostic},
                                       {"wrap", wrap},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  lua_pushinteger(L, SUBJECT_BYTES);
  lua_setfield(L, -2, "SUBJECT_BYTES");
  lua_pushliteral(L, MEASURES_VARIABLE);
  lua_setfield(L, -2, "MEASURES_VARIABLE");
  lua_pushliteral(L, STATEMENT_SCRIPT_ERROR);
  lua_setfield(L, -2, "SCRIPT_ERROR");
  lua_pushliteral(L, STATEMENT_OPEN_LOG);
  lua_setfield(L, -2, "OPEN_LOG");
  bind_files(L);
  bind_os(L);
  bind_processes(L);
  bind_connection(L);
  lua_setfield(L, -2, "connect");
  return 1;
}

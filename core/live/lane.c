/*** The quick path of the relay, which lane.h explains. This is a method of a connection.
 * @module live.lane */
#include "live/lane.h"

#include "base/system.h"
#include "bind/bind.h"
#include "live/messages.h"
#include "live/rules.h"
#include "wire/envelope.h"

#include <time.h>

/* The lane closes if more than this waits in the program's input or output. The relay's limits are
 * higher, so it alone decides about a program that lags or a line that is too long. */
enum { BACKLOG_BYTES = 8 << 20 };

enum { TABLE = 2, FIRST_PROCESS = 3 }; /* the arguments of `carry` */

struct lane {
  lua_State *L;
  struct connection *connection;
  struct program *program;
  struct slice id;
  const char *private_subject;
  int members, services; /* stack indexes */
  lua_Integer epoch, ends_by;
  double ends_at;
  lua_Integer received, received_bytes, sent, sent_bytes, unanswered;
  bool has_other_traffic;
};

static thread_local struct envelope envelope;

/* --- the table of the relay --------------------------------------------- */

/* Pushes a field of the table, and returns its stack index. Raises if it has another type. */
static int push_field(lua_State *L, const char *name, int type)
{
  if (lua_getfield(L, TABLE, name) != type)
    luaL_error(L, "the lane's %s is not a %s", name, lua_typename(L, type));
  return lua_gettop(L);
}

/* Reads the table. Its values stay on the stack, which keeps the strings alive. Raises. */
static void read_table(struct lane *l)
{
  lua_State *L = l->L;
  l->id = bind_check_slice(L, push_field(L, "id", LUA_TSTRING));
  l->private_subject = lua_tostring(L, push_field(L, "private_subject", LUA_TSTRING));
  l->members = push_field(L, "members", LUA_TTABLE);
  l->services = push_field(L, "services", LUA_TTABLE);
  l->epoch = lua_tointeger(L, push_field(L, "epoch", LUA_TNUMBER));
  l->ends_at = lua_tonumber(L, push_field(L, "ends_at", LUA_TNUMBER));
  l->ends_by = lua_tointeger(L, push_field(L, "ends_by", LUA_TNUMBER));
  l->unanswered = lua_tointeger(L, push_field(L, "unanswered", LUA_TNUMBER));
  (void)lua_getfield(L, TABLE, "has_other_traffic");
  l->has_other_traffic = lua_toboolean(L, -1);
}

static void add_to_count(lua_State *L, int counts, const char *name, lua_Integer amount)
{
  (void)lua_getfield(L, counts, name);
  lua_pushinteger(L, lua_tointeger(L, -1) + amount);
  lua_setfield(L, counts, name);
  lua_pop(L, 1);
}

static void update_table(const struct lane *l)
{
  lua_State *L = l->L;
  const int counts = push_field(L, "counts", LUA_TTABLE);
  add_to_count(L, counts, "received", l->received);
  add_to_count(L, counts, "received_bytes", l->received_bytes);
  add_to_count(L, counts, "sent", l->sent);
  add_to_count(L, counts, "sent_bytes", l->sent_bytes);
  lua_pushinteger(L, l->unanswered);
  lua_setfield(L, TABLE, "unanswered");
  lua_pushboolean(L, l->has_other_traffic);
  lua_setfield(L, TABLE, "has_other_traffic");
}

/* --- from NATS to the program ------------------------------------------- */

/* Feeds a member's message or a client's request to the program. Returns whether it has. */
static bool carry_in(struct lane *l, natsMsg *message)
{
  const struct slice text = {natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message)};
  const char *inbox = natsMsg_GetReply(message);
  struct slice line = text;
  struct error ignored;
  if (program_backlog(l->program) + text.length > BACKLOG_BYTES)
    return false;
  if (strcmp(natsMsg_GetSubject(message), l->private_subject) == 0) {
    if (inbox != nullptr || envelope_read(&envelope, text, &ignored) != 0 ||
        rules_may_be_for_host(envelope.body))
      return false;
  } else if (inbox == nullptr || !rules_wrap(text, slice_of(inbox), l->id, &line)) {
    return false;
  }
  const enum input_order order = inbox == nullptr ? INPUT_AT_ONCE : INPUT_DEFERRABLE;
  if (input_add(&l->program->input, &l->program->process, line, order) != 0)
    return false;
  if (inbox != nullptr)
    l->unanswered++;
  l->received++;
  l->received_bytes += (lua_Integer)line.length;
  return true;
}

/* Returns whether it has carried all messages that have come from NATS. */
static bool carry_input(struct lane *l)
{
  for (natsMsg *message; (message = messages_peek(l->connection)) != nullptr;) {
    if (!carry_in(l, message))
      return false;
    connection_drop_first(l->connection);
  }
  return true;
}

/* --- from the program to NATS ------------------------------------------- */

static bool publish(const struct lane *l, const char *subject, struct slice text)
{
  struct error ignored; /* the relay tries again, and then reports the error */
  return messages_publish(l->connection, subject, nullptr, text, &ignored) == NATS_OK;
}

static bool send_to_client(struct lane *l, const struct envelope *m)
{
  char inbox[SUBJECT_BYTES + 1];
  if (!m->is_reply || rules_find_inbox(l->L, l->services, m->dest, inbox) != INBOX_ALLOWED ||
      !publish(l, inbox, m->body))
    return false;
  if (l->unanswered > 0)
    l->unanswered--;
  return true;
}

static bool send_to_member(struct lane *l, const struct envelope *m, struct slice line)
{
  lua_pushlstring(l->L, m->dest.data, m->dest.length);
  const bool is_sent =
    lua_rawget(l->L, l->members) == LUA_TSTRING && publish(l, lua_tostring(l->L, -1), line);
  lua_pop(l->L, 1);
  if (is_sent && !l->has_other_traffic)
    l->has_other_traffic = rules_is_other_traffic(m->body);
  return is_sent;
}

/* Publishes a message to a member or a reply to a client. Returns whether it has. */
static bool carry_out(struct lane *l, struct slice line)
{
  struct error ignored;
  if (envelope_read(&envelope, line, &ignored) != 0)
    return false;
  const bool is_sent = rules_is_client(envelope.dest) ? send_to_client(l, &envelope)
                                                      : send_to_member(l, &envelope, line);
  if (is_sent) {
    l->sent++;
    l->sent_bytes += (lua_Integer)line.length;
  }
  return is_sent;
}

/* Returns whether it has carried all complete lines of the program. */
static bool carry_output(struct lane *l)
{
  struct lines *output = &l->program->process.lines[PROCESS_OUT];
  if (l->program->skipped > 0 || lines_rest(output).length > BACKLOG_BYTES)
    return false;
  for (;;) {
    struct lines ahead = *output; /* a line that we cannot carry stays in the original */
    struct slice line;
    const bool has_line = lines_next(&ahead, &line) != LINES_MORE;
    if (has_line && !carry_out(l, line))
      return false;
    *output = ahead;
    if (!has_line)
      return true;
  }
}

/* --- the loop ----------------------------------------------------------- */

/* The deadlines are points in time. A duration would be wrong if we froze before it began. */
static bool is_open(const struct lane *l)
{
  return l->connection->fd >= 0 && l->connection->openings == l->epoch &&
         (double)system_clock_us(CLOCK_MONOTONIC) * 1e-6 < l->ends_at &&
         time(nullptr) <= l->ends_by;
}

/*** Like `wait`, but it carries the usual messages itself, and then goes on waiting.
 * @tparam table lane
 * @tparam string lane.id the node's id
 * @tparam string lane.private_subject the subject on which the other members reach it
 * @tparam {[string]=string,...} lane.members the private subject of each member
 * @tparam {string,...} lane.services the names of the services
 * @tparam integer lane.epoch it carries messages only on the connection with this number
 * @tparam number lane.ends_at and only before this time of machine.now
 * @tparam integer lane.ends_by and only up to this time of os.time
 * @tparam table lane.counts it adds to `received`, `received_bytes`, `sent` and `sent_bytes`
 * @tparam integer lane.unanswered it adds the clients' requests, and subtracts the replies
 * @tparam ?boolean lane.has_other_traffic it sets this as `is_other_traffic` of live.core says
 * @tparam process program
 * @tparam[opt] process other the lane closes when this process writes something
 * @treturn boolean false when this program was asked to end
 * @treturn ?integer the number of this connection to a server; nil while there is none */
int lane_carry(lua_State *L)
{
  struct lane l = {.L = L,
                   .connection = bind_check_self(L, CONNECTION_TYPE),
                   .program = luaL_checkudata(L, FIRST_PROCESS, PROCESS_TYPE)};
  struct program *programs[PROCESSES_MAX];
  const int count = messages_check_processes(L, FIRST_PROCESS, programs);
  luaL_checktype(L, TABLE, LUA_TTABLE);
  read_table(&l);
  connection_restore(l.connection);
  bool goes_on = true;
  while (goes_on)
    goes_on = messages_turn(l.connection, programs, count, LOOK_US) && is_open(&l) &&
              carry_input(&l) && carry_output(&l);
  update_table(&l);
  return messages_push_state(L, l.connection);
}

/* A line is put together in the node's own buffer and handed to the platform whole. */
#include "node/message.h"

#include "node/disk/gate.h"
#include "node/tasks/task_data.h"
#include "script/watchdog.h"
#include "wire/json_write.h"

#include <lauxlib.h>

enum { KEPT_BYTES = 1 << 20, CHECK_BYTES = 1 << 16 };

int message_set_id(struct node *n, struct slice id)
{
  n->id.length = n->head.length = 0;
  if (bytes_append_slice(&n->head, SLICE("{\"src\":")) != 0 ||
      json_write_string(&n->head, id) != 0 ||
      bytes_append_slice(&n->head, SLICE(",\"dest\":")) != 0)
    return -1;
  return bytes_append_slice(&n->id, id);
}

static int is_error(lua_State *L, int body)
{
  const int found =
    value_field(L, body, "type") == LUA_TSTRING && strcmp(lua_tostring(L, -1), "error") == 0;
  lua_pop(L, 1);
  return found;
}

/* Sends the line in the node's buffer, or holds it at the gate. */
static int send_line(struct node *n, struct slice dest, int is_error_reply)
{
  const struct slice line = bytes_slice(&n->out);
  const int result =
    gate_must_hold(n) ? gate_hold(n, dest, line, is_error_reply) : output_transmit(n, dest, line);
  n->out.length = 0;
  bytes_trim(&n->out, KEPT_BYTES);
  return result;
}

/* Limits the bytes that a script has sent and that are not delivered yet. */
static int check_pending(struct node *n, struct error *e)
{
  n->sent_bytes += n->out.length;
  if (n->sent_bytes < CHECK_BYTES)
    return 0;
  size_t pending_bytes = n->platform.vtable->pending(n->platform.ctx) + gate_held_bytes(&n->gate);
  if (pending_bytes + n->out.length > n->limits.memory_bytes) {
    watchdog_note_shortage();
    return error_set(e,
                     "%zu bytes of messages wait to be taken, and no more may (the limit is set by "
                     "--max-memory)",
                     pending_bytes);
  }
  n->sent_bytes = 0;
  return 0;
}

/* Puts one more field in front of the closing brace. Its name is ours, and needs no escapes. */
static int add_field(struct bytes *out, struct slice field, int64_t value)
{
  out->length--;
  if (bytes_append_slice(out, SLICE(",\"")) != 0 || bytes_append_slice(out, field) != 0 ||
      bytes_append_slice(out, SLICE("\":")) != 0 || json_write_int(out, value) != 0)
    return -1;
  return bytes_append_byte(out, '}');
}

/* Whether the running handler began before undo_to_commit, so that it must acknowledge nothing. */
static bool has_lost_changes(const struct node *n)
{
  return n->undo.lost_serial != 0 && task_is_request(n->current) &&
         n->current->serial <= n->undo.lost_serial;
}

int message_send(struct node *n, lua_State *L, struct slice dest, int body, struct slice field,
                 int64_t value, struct error *e)
{
  struct bytes *out = &n->out;
  if (n->id.length == 0)
    return error_set(e, "cannot send before init: the node has no id yet");
  if (!lua_istable(L, body))
    return error_set(e, "a body must be a table, not a %s", luaL_typename(L, body));
  if (has_lost_changes(n) && slice_equal(field, SLICE("in_reply_to")))
    return error_set(e, "a kept object has gone back to its stored state meanwhile");
  const int is_error_reply = gate_must_hold(n) && is_error(L, body);
  out->length = 0;
  int result = bytes_append_slice(out, bytes_slice(&n->head));
  if (result == 0)
    result = json_write_string(out, dest);
  if (result == 0)
    result = bytes_append_slice(out, SLICE(",\"body\":"));
  if (result != 0)
    return error_set(e, result == JSON_UNENCODABLE ? "the receiver's name is not valid UTF-8"
                                                   : "out of memory");
  if (value_encode_body(L, body, field, out, e) != 0)
    return -1;
  if ((field.length > 0 && add_field(out, field, value) != 0) || bytes_append(out, "}\n", 2) != 0)
    return error_set(e, "out of memory");
  if (check_pending(n, e) != 0)
    return -1;
  return send_line(n, dest, is_error_reply) == 0 ? 0 : error_set(e, "out of memory");
}

void message_send_error(struct node *n, struct slice src, struct slice dest, int64_t in_reply_to,
                        int64_t code, struct slice text)
{
  if (output_write_error(n, src, dest, in_reply_to, code, text) != 0 || send_line(n, dest, 1) != 0)
    node_log(n, SLICE("out of memory: an error reply is lost"));
}

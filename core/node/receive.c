/* Each line is taken in the coroutine in which its handler then runs. So one lua_resume protects
 * all that may run out of memory. */
#include "node/receive.h"

#include "node/message.h"
#include "node/task.h"
#include "script/value.h"
#include "wire/envelope.h"
#include "wire/error_code.h"

/* The coroutine's stack, above the three parts of the message. */
enum { ON_ERROR = 4, RESULT };

void receive_refuse(struct node *n, int64_t code, const char *text)
{
  struct envelope m = {0};
  struct error from = {""}, why;
  (void)envelope_read(&m, n->line, &why);
  error_set(&why, "%s", text);
  error_flatten(&why);
  if (m.src.data != NULL)
    error_set(&from, ", from %.*s", (int)m.src.length, m.src.data);
  error_flatten(&from);
  node_logf(n, "line %llu%s: %s", (unsigned long long)n->lines, from.text, why.text);
  struct slice src = n->id.length > 0 ? bytes_slice(&n->id) : m.dest;
  if (m.src.data != NULL && m.has_msg_id && src.data != NULL)
    message_send_error(n, src, m.src, m.msg_id, code, slice_of(why.text));
  envelope_free(&m);
}

/* The handler has ended, with a reply, or with nil and an error. */
static int end_handler(lua_State *L, int status, lua_KContext ctx)
{
  struct node *n = node_of(L);
  struct slice src, text;
  struct error e;
  (void)ctx;
  const struct value_message *m = &n->current->message;
  src.data = lua_tolstring(L, m->src, &src.length);
  int wants_reply = m->msg_id.is_there, is_nil = lua_isnil(L, RESULT);
  int64_t msg_id = m->msg_id.number, code = ERROR_CRASH;
  int has_failed = status != LUA_OK && status != LUA_YIELD;
  if (has_failed || (is_nil && !lua_isnil(L, RESULT + 1))) {
    code = task_error(L, has_failed ? status : LUA_ERRRUN, &text);
    if (!wants_reply && (code != ERROR_CRASH || !has_failed)) /* else it is logged already */
      node_logf(n, "error with nobody to reply to: %s", text.data);
  } else {
    if (!wants_reply || is_nil ||
        message_send(n, L, src, RESULT, SLICE("in_reply_to"), msg_id, &e) == 0)
      return 0;
    node_logf(n, "cannot send the reply to %s: %s", src.data, e.text);
    text = slice_of(e.text);
  }
  if (wants_reply)
    message_send_error(n, bytes_slice(&n->id), src, msg_id, code, text);
  return 0;
}

/* Runs in the coroutine of a new task. */
static int take_line(lua_State *L)
{
  struct node *n = node_of(L);
  struct value_message *m = &n->current->message;
  struct error e;
  if (value_decode_message(L, n->line, m, &e) != 0) {
    receive_refuse(n, ERROR_MALFORMED_REQUEST, e.text);
    return 0;
  }
  struct task *asker =
    m->in_reply_to.is_there ? map_remove(&n->rpcs, (uint64_t)m->in_reply_to.number) : NULL;
  if (asker != NULL) {
    lua_pushvalue(L, m->body);
    lua_xmove(L, asker->co, 1);
    heap_remove(&n->waiting, &asker->waiter.item);
    task_wait_in(asker, &n->urgent);
    return 0;
  }
  if (task_check_limit(n, 0, &e) != 0) { /* this task is counted already */
    receive_refuse(n, ERROR_TEMPORARILY_UNAVAILABLE, e.text);
    return 0;
  }
  lua_pushcfunction(L, task_handle_error);
  lua_rawgeti(L, LUA_REGISTRYINDEX, n->dispatch);
  lua_pushvalue(L, m->src);
  lua_pushvalue(L, m->dest);
  lua_pushvalue(L, m->body);
  return end_handler(L, lua_pcallk(L, 3, 2, ON_ERROR, 0, end_handler), 0);
}

void receive_line(struct node *n)
{
  struct error e;
  struct task *t = task_new(n, TASK_MESSAGE, take_line);
  if (t == NULL || task_run(t, 0, &e) != 0)
    receive_refuse(n, ERROR_CRASH, t == NULL ? "out of memory" : e.text);
  while (n->urgent.first != NULL)
    task_resume((struct task *)heap_pop(&n->urgent), 1);
}

#include "sim/members/requests.h"

#include "node/tasks/task_data.h"
#include "node/tasks/task_errors.h"
#include "sim/world.h"

#include <inttypes.h>

static bool is_client(const struct world *w, struct slice name)
{
  const struct endpoint *endpoint = network_find(&w->network, name);
  return endpoint != nullptr && endpoint->kind == ENDPOINT_CLIENT;
}

static int handles_request(const struct task *t)
{
  return t != nullptr && t->kind == TASK_MESSAGE && t->figure != nullptr &&
         t->message.msg_id.is_there && !t->message.in_reply_to.is_there;
}

void requests_note_sent(struct member *m, const struct node *n, struct slice dest,
                        struct slice line)
{
  unanswered_note_sent(&m->world->unanswered, line);
  if (is_client(m->world, dest))
    unanswered_note_client_reply(&m->world->unanswered, dest, line);
  if (handles_request(n->current))
    ignored_cas_note_sent(&m->world->ignored_cas, n->current, dest, line);
}

static void note_taken(struct member *m, const struct task *handler, struct slice type,
                       struct slice src, int64_t msg_id)
{
  struct world *w = m->world;
  ignored_cas_forget(&w->ignored_cas, handler);
  struct request_type *counts = unanswered_type(&w->unanswered, type);
  if (is_client(w, src))
    unanswered_note_client_request(&w->unanswered, type, src, msg_id);
  if (counts == nullptr)
    return;
  counts->from_clients += (uint64_t)is_client(w, src);
  unanswered_take(&w->unanswered, counts, src, msg_id);
}

static void note_empty_return(struct member *m, const struct task *handler, struct slice type)
{
  struct request_type *counts = unanswered_find(&m->world->unanswered, type);
  struct slice src;
  lua_Debug function;
  if (counts == nullptr)
    return;
  if (counts->empty_returns == 0 && task_find_handler(handler->co, &function))
    (void)error_set(&counts->place, "%s:%d", function.short_src, function.currentline);
  counts->empty_returns++;
  src.data = lua_tolstring(handler->co, handler->message.src, &src.length);
  if (is_client(m->world, src))
    unanswered_note_empty_return(&m->world->unanswered, counts, slice_of(m->name), src,
                                 handler->message.msg_id.number);
}

static void note_time_out(struct member *m, const struct task *asker)
{
  struct world *w = m->world;
  lua_Debug place;
  unanswered_note_time_out(&w->unanswered, slice_of(m->name), asker->rpc_id);
  ignored_cas_forget(&w->ignored_cas, asker);
  if (!task_find_place(asker, &place))
    return;
  const struct timed_out_call call = {.node = slice_of(m->name),
                                      .msg_id = asker->rpc_id,
                                      .file = place.short_src,
                                      .line = place.currentline,
                                      .timeout_us = asker->rpc_timeout_us,
                                      .sent_us =
                                        asker->waiter.item.deadline_us - asker->rpc_timeout_us};
  late_replies_note_time_out(&w->late_replies, &call);
}

static void note_reply(struct member *m, const struct node *n, const struct task *asker,
                       int64_t in_reply_to)
{
  struct world *w = m->world;
  lua_Debug frame;
  struct error place;
  if (asker == nullptr) {
    late_replies_note_stray(&w->late_replies, slice_of(m->name), in_reply_to, n->line, n->now_us);
    return;
  }
  late_replies_note_in_time(&w->late_replies, asker->rpc_timeout_us);
  if (handles_request(asker) && ignored_cas_has_failed(&w->ignored_cas, asker, n->line) &&
      task_find_place(asker, &frame)) {
    (void)error_set(&place, "%s:%d", frame.short_src, frame.currentline);
    ignored_cas_note_failure(&w->ignored_cas, asker,
                             (struct slice){asker->figure->name, asker->figure->length},
                             place.text);
  }
}

bool requests_refuse(struct member *m, struct slice line)
{
  struct world *w = m->world;
  struct envelope request = {};
  struct error why, body;
  struct bytes reply = {};
  const bool is_refused = envelope_read(&request, line, &why) == 0 && is_client(w, request.src) &&
                          slice_find(request.body, SLICE("\"live_stop\"")) >= request.body.length;
  if (is_refused && request.has_msg_id) {
    (void)error_set(&body,
                    "{\"type\":\"error\",\"in_reply_to\":%" PRId64
                    ",\"code\":11,\"text\":\"this node is stopping\"}",
                    request.msg_id);
    if (envelope_write(&reply, slice_of(m->name), request.src, slice_of(body.text)) != 0 ||
        network_send(&w->network, m->endpoint, network_find(&w->network, request.src),
                     bytes_slice(&reply)) != 0)
      world_fail(w, ENDING_NO_MEMORY, "out of memory");
  }
  bytes_free(&reply);
  envelope_free(&request);
  return is_refused;
}

void requests_note(struct member *m, const struct node *n, const struct node_event *event)
{
  if (event->kind == NODE_REQUEST_TAKEN)
    note_taken(m, event->task, event->type, event->src, event->msg_id);
  else if (event->kind == NODE_RETURNS_NOTHING)
    note_empty_return(m, event->task, event->type);
  else if (event->kind == NODE_WAIT_EXPIRES && event->wait == WAIT_RPC)
    note_time_out(m, event->task);
  else if (event->kind == NODE_REPLY_COMES)
    note_reply(m, n, event->task, event->msg_id);
}

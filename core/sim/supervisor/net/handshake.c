#include "sim/supervisor/net/handshake.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/outflow.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"

#include <errno.h>

static void send_step(struct sock *s)
{
  connection_send_empty(s, s->state == SOCK_CONNECTING ? SEGMENT_SYN : SEGMENT_ACCEPT);
}

static void begin(struct sock *s, enum sock_state state)
{
  s->state = state;
  s->out.timed_at = node.clock->now;
  s->timeout = SECOND;
  s->retry_at = node.clock->now + s->timeout;
  send_step(s);
}

void handshake_begin(struct sock *s, int copy)
{
  pair_block_writes(copy);
  pair_resize(s, copy);
  begin(s, SOCK_CONNECTING);
}

/* Returns the socket that an earlier copy of this SYN has created, or NULL. */
static struct sock *made_by(const struct segment *g)
{
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    if (s->is_passive && s->peer_id == g->src_id && s->peer_ip == g->src_ip &&
        s->state != SOCK_DEAD)
      return s;
  }
  return nullptr;
}

static bool is_full(const struct sock *listener)
{
  int count = 0;
  for (int i = 0; i < sock_active.count; i++)
    count += sock_active.items[i]->listener == listener;
  return count > listener->backlog;
}

void handshake_take_syn(const struct segment *g)
{
  struct sock *s = made_by(g), *listener = ports_receiver_of(g);
  if (s != nullptr && s->state == SOCK_HALF_OPEN)
    send_step(s);
  else if (s == nullptr && listener == nullptr)
    connection_refuse(g);
  if (s != nullptr || listener == nullptr || is_full(listener))
    return;
  s = sock_add(SOCK_IS_TCP);
  s->is_passive = true;
  s->listener = listener;
  s->options = listener->options;
  s->ip = g->dest_ip;
  s->port = listener->port;
  s->peer_id = g->src_id;
  s->peer_ip = g->src_ip;
  s->peer_port = (int)g->from;
  begin(s, SOCK_HALF_OPEN);
  if (hosts_is_client(s->peer_ip))
    handshake_finish(s, g);
}

void handshake_offer(struct sock *s)
{
  static int64_t tickets;
  s->deferred_until = NEVER;
  s->ticket = ++tickets;
  pair_set_readable(s->listener);
}

void handshake_finish(struct sock *s, const struct segment *g)
{
  const int defer_s = options_value(s, OPTION_DEFER_ACCEPT_S);
  if (s->retries == 0)
    outflow_note_round_trip(s, node.clock->now - s->out.timed_at);
  s->state = SOCK_OPEN;
  s->peer_id = g->src_id;
  s->heard_at = node.clock->now;
  s->retry_at = NEVER;
  if (!s->is_passive)
    pair_allow_writes(s);
  else if (defer_s > 0)
    s->deferred_until = node.clock->now + defer_s * SECOND;
  else
    handshake_offer(s);
}

void handshake_retry(struct sock *s)
{
  if (s->retries >= options_value(s, OPTION_SYN_RETRIES)) {
    connection_end(s, ETIMEDOUT);
    return;
  }
  outflow_back_off(s);
  send_step(s);
}

struct sock *handshake_first_waiting(const struct sock *listener)
{
  struct sock *first = nullptr;
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    if (s->listener == listener && s->ticket != 0 &&
        (first == nullptr || s->ticket < first->ticket))
      first = s;
  }
  return first;
}

void handshake_stop_listening(struct sock *listener)
{
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    if (s->listener != listener)
      continue;
    if (s->state != SOCK_DEAD)
      connection_abort(s);
    s->listener = nullptr;
  }
  connection_end(listener, 0);
}

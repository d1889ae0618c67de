#include "sim/supervisor/net/tcp.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/handshake.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/outflow.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/resets.h"

#include <errno.h>
#include <sys/epoll.h>

/* --- keep-alive --------------------------------------------------------- */

void tcp_keep_alive(struct sock *s)
{
  const bool is_on = s->state == SOCK_OPEN && options_value(s, OPTION_KEEP_ALIVE) &&
                     !hosts_is_client(s->peer_ip) && !hosts_is_own(s->peer_ip);
  s->probe_at = is_on ? s->heard_at + options_value(s, OPTION_KEEP_IDLE_S) * SECOND : NEVER;
}

static void probe(struct sock *s)
{
  s->probe_at = node.clock->now + options_value(s, OPTION_KEEP_INTERVAL_S) * SECOND;
  if (s->retry_at != NEVER) /* the retransmissions will detect a dead peer */
    return;
  if (s->retries++ >= options_value(s, OPTION_KEEP_COUNT)) {
    connection_send_empty(s, SEGMENT_RESET);
    connection_end(s, ETIMEDOUT);
  } else {
    connection_send_empty(s, SEGMENT_PROBE);
  }
}

/* --- segments ----------------------------------------------------------- */

static struct sock *receiver_of(const struct segment *g)
{
  struct sock *s = sock_with_id(g->dest_id);
  if (s == nullptr || s->peer_ip != g->src_ip)
    return nullptr;
  if (s->state == SOCK_CONNECTING)
    return s;
  return (s->state == SOCK_OPEN || s->state == SOCK_HALF_OPEN) && s->peer_id == g->src_id ? s
                                                                                          : nullptr;
}

static int error_of_reset(const struct sock *s)
{
  if (s->state == SOCK_CONNECTING)
    return ECONNREFUSED;
  if (!s->in.has_fin)
    return ECONNRESET;
  return s->out.is_fin_sent && s->out.bytes.length == 0 ? 0 : EPIPE;
}

void tcp_take(const struct segment *g)
{
  struct sock *s = receiver_of(g);
  if (g->kind == SEGMENT_SYN)
    handshake_take_syn(g);
  else if (s == nullptr && g->kind != SEGMENT_RESET && g->kind != SEGMENT_ACK)
    connection_refuse(g);
  if (s == nullptr)
    return;
  if (g->kind == SEGMENT_RESET) {
    connection_end(s, error_of_reset(s));
    return;
  }
  if (s->state != SOCK_OPEN)
    handshake_finish(s, g);
  if (g->kind == SEGMENT_DATA && !s->is_passive && resets_take_reply(s))
    return;
  s->retries = 0;
  s->heard_at = node.clock->now;
  tcp_keep_alive(s);
  outflow_take_ack(s, g);
  if (g->kind == SEGMENT_ACCEPT || g->kind == SEGMENT_PROBE)
    s->ack_at = node.clock->now;
  else if (g->kind == SEGMENT_DATA || g->kind == SEGMENT_FIN)
    inflow_take(s, g);
}

/* --- closing ------------------------------------------------------------ */

static void close_connection(struct sock *s)
{
  const bool has_unread = s->hang_up & EPOLLERR || s->in.bytes.length > 0;
  const bool is_abrupt = s->options.linger.l_onoff && s->options.linger.l_linger == 0;
  /* The pair also hangs up when both directions have ended. */
  const bool is_finished = s->is_write_shut && (s->in.is_fin_told || s->is_read_shut);
  s->has_unread = true;
  outflow_collect(s, 1);
  if (!is_finished && (has_unread || is_abrupt)) {
    s->out.has_ended = s->out.is_fin_sent;
    outflow_transmit(s);
    connection_abort(s);
    return;
  }
  s->out.has_ended = true;
  pair_close(s);
}

static void take_hang_up(struct sock *s)
{
  s->is_closed = true;
  if (s->state == SOCK_OPEN)
    close_connection(s);
  else if (s->state == SOCK_LISTENING)
    handshake_stop_listening(s);
  else
    connection_end(s, 0);
}

/* --- time --------------------------------------------------------------- */

static void pump_open(struct sock *s)
{
  const int64_t now = node.clock->now;
  if (s->deferred_until != NEVER && (s->deferred_until <= now || s->in.received > 0))
    handshake_offer(s);
  outflow_collect(s, 0);
  if (s->is_passive && outflow_has_unsent(s) && resets_take_reply(s))
    return;
  outflow_transmit(s);
  if (s->ack_at <= now)
    connection_send_empty(s, SEGMENT_ACK);
  if (s->is_closed && s->out.is_fin_acked && s->expires_at == NEVER)
    s->expires_at = now + options_value(s, OPTION_ORPHAN_S) * SECOND;
  if (s->expires_at != NEVER && (s->expires_at <= now || s->in.has_fin))
    connection_end(s, 0);
  else if (s->retry_at <= now)
    outflow_retry(s);
  else if (s->probe_at <= now)
    probe(s);
}

void tcp_pump(struct sock *s)
{
  if (s->hang_up != 0 && !s->is_closed)
    take_hang_up(s);
  if (s->in.bytes.length > 0)
    inflow_deliver(s);
  if (s->state == SOCK_OPEN)
    pump_open(s);
  else if (s->retry_at <= node.clock->now)
    handshake_retry(s);
}

static int64_t earlier(int64_t a, int64_t b)
{
  return a < b ? a : b;
}

int64_t tcp_due(const struct sock *s)
{
  const int64_t sends_at = earlier(earlier(s->retry_at, s->ack_at), s->probe_at);
  return earlier(sends_at, earlier(s->expires_at, s->deferred_until));
}

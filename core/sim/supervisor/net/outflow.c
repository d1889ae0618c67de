#include "sim/supervisor/net/outflow.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/options.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

#define MIN_TIMEOUT (200 * MS)
#define MAX_TIMEOUT (120 * SECOND)

enum { SEGMENT_BYTES = 32 << 10, MAX_RETRIES = 15 };

static int64_t end_of(const struct outflow *o)
{
  return o->acked + (int64_t)o->bytes.length;
}

void outflow_collect(struct sock *s, int takes_all)
{
  enum { PIECE_BYTES = 64 << 10 };
  struct outflow *o = &s->out;
  while (s->has_unread &&
         (takes_all || o->bytes.length < (size_t)options_window(s, OPTION_SEND_BUFFER))) {
    const ssize_t n = recv(s->ours, node_extend(&o->bytes, PIECE_BYTES), PIECE_BYTES, MSG_DONTWAIT);
    o->bytes.length -= PIECE_BYTES - (n > 0 ? (size_t)n : 0);
    o->has_ended |= n == 0;
    s->has_unread = n > 0;
    node.must_poll |= n > 0; /* a writer may have waited for room */
  }
}

int64_t outflow_usual_timeout(const struct outflow *o)
{
  if (o->round_trip == 0)
    return SECOND;
  return o->round_trip + (4 * o->deviation > MIN_TIMEOUT ? 4 * o->deviation : MIN_TIMEOUT);
}

void outflow_note_round_trip(struct sock *s, int64_t ns)
{
  struct outflow *o = &s->out;
  o->deviation = o->round_trip == 0 ? ns / 2 : (3 * o->deviation + llabs(o->round_trip - ns)) / 4;
  o->round_trip = 1 + (o->round_trip == 0 ? ns : (7 * o->round_trip + ns) / 8);
}

static void acknowledge(struct sock *s, int64_t ack)
{
  struct outflow *o = &s->out;
  const int64_t end = end_of(o);
  if (o->is_fin_acked || ack <= o->acked)
    return;
  o->is_fin_acked = ack > end;
  ack = ack > end ? end : ack;
  bytes_consume(&o->bytes, (size_t)(ack - o->acked));
  o->acked = ack;
  o->sent = o->sent > ack ? o->sent : ack;
  if (o->timed_place != 0 && ack >= o->timed_place) {
    outflow_note_round_trip(s, node.clock->now - o->timed_at);
    o->timed_place = 0;
  }
  s->retry_at = NEVER; /* outflow_transmit starts it anew */
}

void outflow_take_ack(struct sock *s, const struct segment *g)
{
  if (g->limit > s->out.limit && s->out.acked == s->out.limit)
    s->retry_at = NEVER; /* the timer was only probing for room in the window */
  if (g->limit > s->out.limit)
    s->out.limit = g->limit;
  acknowledge(s, g->ack);
}

static void send_unsent(struct sock *s, int64_t last)
{
  struct outflow *o = &s->out;
  for (int64_t n; o->sent < last; o->sent += n) {
    n = last - o->sent < SEGMENT_BYTES ? last - o->sent : SEGMENT_BYTES;
    const struct slice data = {o->bytes.data + (o->sent - o->acked), (size_t)n};
    connection_send(s, SEGMENT_DATA, o->sent, data);
  }
  if (o->has_ended && !o->is_fin_sent && o->sent == end_of(o)) {
    connection_send(s, SEGMENT_FIN, o->sent, SLICE(""));
    o->is_fin_sent = true;
  }
}

static int64_t last_allowed(const struct outflow *o)
{
  return end_of(o) < o->limit ? end_of(o) : o->limit;
}

bool outflow_has_unsent(const struct sock *s)
{
  const struct outflow *o = &s->out;
  return o->sent < (hosts_is_client(s->peer_ip) ? end_of(o) : last_allowed(o));
}

void outflow_transmit(struct sock *s)
{
  struct outflow *o = &s->out;
  if (o->bytes.length == 0 && (!o->has_ended || o->is_fin_acked))
    return;
  if (hosts_is_client(s->peer_ip)) {
    send_unsent(s, end_of(o));
    acknowledge(s, end_of(o) + o->has_ended);
    return;
  }
  if (o->timed_place == 0 && o->sent < last_allowed(o)) {
    o->timed_place = last_allowed(o);
    o->timed_at = node.clock->now;
  }
  send_unsent(s, last_allowed(o));
  if (s->retry_at == NEVER) {
    s->timeout = outflow_usual_timeout(o);
    s->retry_at = node.clock->now + s->timeout;
    o->waiting_since = node.clock->now;
  }
}

void outflow_back_off(struct sock *s)
{
  s->retries++;
  s->timeout = 2 * s->timeout < MAX_TIMEOUT ? 2 * s->timeout : MAX_TIMEOUT;
  s->retry_at = node.clock->now + s->timeout;
}

void outflow_retry(struct sock *s)
{
  struct outflow *o = &s->out;
  const int64_t allowed = options_value(s, OPTION_USER_TIMEOUT_MS) * MS;
  if (allowed > 0 ? node.clock->now >= o->waiting_since + allowed : s->retries == MAX_RETRIES) {
    connection_end(s, ETIMEDOUT);
    return;
  }
  outflow_back_off(s);
  if (allowed > 0 && s->retry_at > o->waiting_since + allowed)
    s->retry_at = o->waiting_since + allowed;
  o->retransmissions++;
  o->timed_place = 0;
  o->sent = o->acked;
  o->is_fin_sent = false;
  if (o->bytes.length > 0 && o->acked >= o->limit)
    connection_send_empty(s, SEGMENT_PROBE); /* news of more room may have been lost */
  else
    send_unsent(s, last_allowed(o));
}

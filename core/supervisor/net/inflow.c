#include "supervisor/net/inflow.h"

#include "supervisor/net/connection.h"
#include "supervisor/net/hosts.h"
#include "supervisor/net/pair.h"

#include <stdlib.h>
#include <sys/socket.h>

#define ACK_DELAY (40 * MS) /* in which an answer may take the acknowledgement along */

enum { QUICK_ACK_BYTES = 16 << 10, MAX_EARLY_BYTES = 4 * CONNECTION_WINDOW };

/* Returns 0 if bytes before the segment are missing. */
static int take_in_order(struct sock *s, const struct segment *g)
{
  struct inflow *in = &s->in;
  if (g->seq > in->received)
    return 0;
  const int64_t known = in->received - g->seq, fresh = (int64_t)g->data.length - known;
  if (fresh > 0 && !s->is_read_shut)
    memcpy(node_extend(&in->bytes, (size_t)fresh), g->data.data + known, (size_t)fresh);
  if (fresh > 0) {
    in->received += fresh;
  } else if (g->kind == SEGMENT_FIN && !in->has_fin) {
    in->has_fin = 1;
    in->received++;
  }
  return 1;
}

static void take_early(struct sock *s)
{
  for (int64_t before = -1; before != s->in.received;) {
    struct segment_queue early = s->queue;
    s->queue = (struct segment_queue){0};
    before = s->in.received;
    for (struct queued_segment *q; (q = segment_pop(&early)) != NULL; free(q))
      if (!take_in_order(s, &q->segment))
        segment_push(&s->queue, &q->segment);
  }
}

static void plan_ack(struct sock *s, int is_urgent)
{
  const int64_t at = node.clock->now + (is_urgent || hosts_is_own(s->peer_ip) ? 0 : ACK_DELAY);
  if (at < s->ack_at && !hosts_is_client(s->peer_ip))
    s->ack_at = at;
}

void inflow_take(struct sock *s, const struct segment *g)
{
  const int64_t before = s->in.received;
  const int is_new = g->kind == SEGMENT_DATA && g->seq + (int64_t)g->data.length > before;
  if (is_new && s->is_closed) {
    connection_abort(s);
    return;
  }
  if (take_in_order(s, g))
    take_early(s);
  else if (s->queue.bytes < MAX_EARLY_BYTES)
    segment_push(&s->queue, g);
  plan_ack(s, !is_new || s->in.has_fin || s->in.received - before > QUICK_ACK_BYTES);
  inflow_deliver(s);
}

void inflow_deliver(struct sock *s)
{
  struct inflow *in = &s->in;
  if (s->ours < 0)
    return;
  const ssize_t n = in->bytes.length > 0
                      ? send(s->ours, in->bytes.data, in->bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL)
                      : 0;
  if (n > 0) {
    bytes_consume(&in->bytes, (size_t)n);
    node.must_poll = 1;
  }
  if (s->state == SOCK_OPEN && connection_limit(s) - in->told_limit >= CONNECTION_WINDOW / 2)
    plan_ack(s, 1);
  if (in->bytes.length > 0)
    return;
  if (s->state == SOCK_DEAD) {
    pair_close(s);
  } else if (in->has_fin && !in->is_fin_told) {
    (void)shutdown(s->ours, s->is_write_shut ? SHUT_RDWR : SHUT_WR);
    in->is_fin_told = node.must_poll = 1;
  }
}

#include "sim/supervisor/net/inflow.h"

#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"

#include <linux/sockios.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#define ACK_DELAY (40 * MS) /* an ack waits this long for a reply that can carry it */

enum { QUICK_ACK_BYTES = 16 << 10, MAX_EARLY_BYTES = 4 * OPTIONS_MAX_WINDOW };

/* Appends a segment's new bytes, or its FIN, to the stream. Returns 0 if earlier bytes are still
 * missing. */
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
    in->has_fin = true;
    in->received++;
  }
  return 1;
}

static void take_early(struct sock *s)
{
  for (int64_t before = -1; before != s->in.received;) {
    struct segment_queue early = s->queue;
    s->queue = (struct segment_queue){};
    before = s->in.received;
    for (struct queued_segment *q; (q = segment_pop(&early)) != nullptr; free(q))
      if (!take_in_order(s, &q->segment))
        segment_push(&s->queue, &q->segment);
  }
}

static void plan_ack(struct sock *s, bool is_urgent)
{
  const int64_t at = node.clock->now + (is_urgent || hosts_is_own(s->peer_ip) ? 0 : ACK_DELAY);
  if (at < s->ack_at && !hosts_is_client(s->peer_ip))
    s->ack_at = at;
}

void inflow_take(struct sock *s, const struct segment *g)
{
  const int64_t before = s->in.received;
  const bool is_new = g->kind == SEGMENT_DATA && g->seq + (int64_t)g->data.length > before;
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

/* Returns whether to hold bytes back because there are fewer than SO_RCVLOWAT. The pair is a Unix
 * socket, so a single byte would make it readable. */
static bool is_below_low_water(const struct sock *s)
{
  int in_pair = 0;
  return s->in.bytes.length < (size_t)options_value(s, OPTION_LOW_WATER) && !s->has_reader &&
         inflow_expects_more(s) && ioctl(s->ours, SIOCOUTQ, &in_pair) == 0 && in_pair == 0;
}

void inflow_deliver(struct sock *s)
{
  struct inflow *in = &s->in;
  if (s->ours < 0)
    return;
  if (in->bytes.length > 0 && !is_below_low_water(s))
    pair_fill(s);
  if (s->state == SOCK_OPEN &&
      connection_limit(s) - in->told_limit >= options_window(s, OPTION_RECEIVE_BUFFER) / 2)
    plan_ack(s, true);
  if (in->bytes.length > 0)
    return;
  if (s->state == SOCK_DEAD) {
    pair_close(s);
  } else if (in->has_fin && !in->is_fin_told) {
    (void)shutdown(s->ours, s->is_write_shut ? SHUT_RDWR : SHUT_WR);
    in->is_fin_told = true;
    pair_note_change(s);
  }
}

bool inflow_expects_more(const struct sock *s)
{
  return s->state == SOCK_OPEN && !s->in.has_fin && !s->is_read_shut;
}

int inflow_unread(const struct sock *s, int copy)
{
  int count = 0;
  (void)ioctl(copy, FIONREAD, &count);
  return count + (int)s->in.bytes.length;
}

void inflow_apply_low_water(struct sock *s, int copy)
{
  if (inflow_expects_more(s) && inflow_unread(s, copy) < options_value(s, OPTION_LOW_WATER))
    pair_take_back(s, copy);
  inflow_deliver(s);
}

#include "sim/supervisor/net/connection.h"

#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/scheduler/shortcuts.h"

int64_t connection_limit(const struct sock *s)
{
  return s->in.received - (int64_t)s->in.bytes.length + options_window(s, OPTION_RECEIVE_BUFFER);
}

void connection_send(struct sock *s, enum segment_kind kind, int64_t seq, struct slice data)
{
  s->ack_at = NEVER;
  s->in.told_limit = connection_limit(s);
  segment_send(&(struct segment){.kind = kind,
                                 .src_ip = s->ip,
                                 .dest_ip = s->peer_ip,
                                 .port = s->is_passive ? s->port : s->peer_port,
                                 .from = kind == SEGMENT_SYN ? s->port : 0,
                                 .is_reply = s->is_passive,
                                 .src_id = s->id,
                                 .dest_id = s->peer_id,
                                 .seq = seq,
                                 .ack = s->in.received,
                                 .limit = s->in.told_limit,
                                 .data = data});
}

void connection_send_empty(struct sock *s, enum segment_kind kind)
{
  connection_send(s, kind, 0, SLICE(""));
}

void connection_refuse(const struct segment *g)
{
  segment_send(&(struct segment){.kind = SEGMENT_RESET,
                                 .src_ip = g->dest_ip,
                                 .dest_ip = g->src_ip,
                                 .port = g->port,
                                 .is_reply = !g->is_reply,
                                 .src_id = g->dest_id,
                                 .dest_id = g->src_id});
}

void connection_end(struct sock *s, int error)
{
  if (s->ticket == 0)
    s->listener = nullptr;
  if (!s->is_closed)
    shortcuts_forget_reads(); /* reads must stop again, since only we know the error */
  s->state = SOCK_DEAD;
  s->error = error;
  s->retry_at = s->ack_at = s->probe_at = s->expires_at = s->deferred_until = NEVER;
  bytes_free(&s->out.bytes);
  segment_clear(&s->queue);
  if (s->is_closed)
    bytes_free(&s->in.bytes);
  if (s->in.bytes.length == 0)
    pair_close(s);
}

void connection_abort(struct sock *s)
{
  s->is_closed = true;
  connection_send_empty(s, SEGMENT_RESET);
  connection_end(s, 0);
}

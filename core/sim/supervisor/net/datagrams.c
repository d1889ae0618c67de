#include "sim/supervisor/net/datagrams.h"

#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/net/addresses.h"
#include "sim/supervisor/net/ancillary.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>

enum { MAX_DATAGRAM_BYTES = 65507, HEADER_BYTES = 28, QUOTED_BYTES = 520, MAX_SPLITS = 64 };

/* Queues a datagram, unless the queue is full. Returns whether it was queued. */
static int enqueue(const struct sock *s, struct segment_queue *q, const struct segment *g)
{
  if (q->bytes >= (size_t)options_value(s, OPTION_RECEIVE_BUFFER))
    return 0;
  segment_push(q, g);
  q->last->arrived_at = node.clock->now + node.clock->wall_offset;
  return 1;
}

static void take_refusal(const struct segment *g)
{
  struct sock *s = sock_with_id(g->dest_id);
  if (s == nullptr || s->state == SOCK_DEAD)
    return;
  if (options_value(s, OPTION_REPORTS_ERRORS))
    (void)enqueue(s, &s->errors, g);
  else if (s->peer_ip != g->src_ip || s->peer_port != g->port)
    return;
  s->error = ECONNREFUSED;
  pair_set_readable(s);
}

/* Tells the sender that a datagram was refused. A datagram carries the id of its socket only if
 * that socket wants such notices. */
static void refuse(const struct segment *g)
{
  const size_t quoted = g->data.length < QUOTED_BYTES ? g->data.length : QUOTED_BYTES;
  if (g->src_id != 0)
    segment_send(&(struct segment){.kind = SEGMENT_REFUSED,
                                   .src_ip = g->dest_ip,
                                   .dest_ip = g->src_ip,
                                   .port = g->port,
                                   .is_reply = 1,
                                   .dest_id = g->src_id,
                                   .data = {g->data.data, g->wants_quote ? quoted : 0}});
}

void datagrams_take(const struct segment *g)
{
  if (g->kind == SEGMENT_REFUSED) {
    take_refusal(g);
    return;
  }
  struct sock *s = ports_receiver_of(g);
  if (s == nullptr)
    refuse(g);
  else if (enqueue(s, &s->queue, g))
    pair_set_readable(s);
  else
    s->drops++;
}

long datagrams_connect(const struct thread *t, struct sock *s, struct region address)
{
  struct address to = {};
  if (addresses_is_unspecified(t, address)) {
    s->ip = s->bound_ip;
    s->port = s->bound_port;
  } else {
    int error = addresses_read(t, address, &to);
    if (error != 0 || (error = addresses_route(s, &to)) != 0 || (error = ports_assign(s)) != 0)
      return error;
    s->ip = s->bound_ip != 0 ? s->bound_ip : hosts_source_for(to.ip);
  }
  s->peer_ip = to.ip;
  s->peer_port = to.port;
  return 0;
}

/* --- sending ------------------------------------------------------------ */

/* Stores the datagram's destination in `to`: the address in the call, or else the socket's
 * connected peer. Returns 0, or -errno. */
static int read_destination(const struct thread *t, const struct transfer *x, const struct sock *s,
                            struct address *to)
{
  *to = (struct address){s->peer_ip, s->peer_port};
  if (x->address.size == 0)
    return s->peer_ip != 0 ? 0 : -EDESTADDRREQ;
  const int error = addresses_read(t, x->address, to);
  return error != 0 ? error : to->port == 0 ? -EINVAL : addresses_route(s, to);
}

/* Fills in all of a datagram but its data. Returns 0, or -errno. */
static int make_header(const struct thread *t, const struct transfer *x, struct sock *s,
                       struct segment *g)
{
  const int ttl = options_value(s, OPTION_TTL),
            reports_errors = options_value(s, OPTION_REPORTS_ERRORS);
  struct address to = {};
  int error = read_destination(t, x, s, &to);
  if (error != 0 || (error = ports_assign(s)) != 0)
    return error;
  *g = (struct segment){.kind = SEGMENT_UDP,
                        .src_ip = s->ip != 0 ? s->ip : hosts_source_for(to.ip),
                        .dest_ip = to.ip,
                        .port = to.port,
                        .from = s->port,
                        .src_id = s->peer_ip != 0 || reports_errors ? s->id : 0,
                        .tos = options_value(s, OPTION_TOS),
                        .ttl = ttl != OPTIONS_USUAL_TTL ? ttl : 0,
                        .wants_quote = reports_errors};
  return 0;
}

static int check_size(const struct sock *s, uint32_t to, size_t bytes, size_t split_bytes)
{
  const int discovery = options_value(s, OPTION_MTU_DISCOVER);
  const bool may_fragment = discovery < IP_PMTUDISC_DO || discovery == IP_PMTUDISC_OMIT;
  const size_t room = (size_t)interfaces_mtu_to(to) - HEADER_BYTES;
  if (bytes > MAX_DATAGRAM_BYTES)
    return -EMSGSIZE;
  if (split_bytes > 0)
    return split_bytes > room || bytes > MAX_SPLITS * split_bytes ? -EINVAL : 0;
  return bytes > room && !may_fragment ? -EMSGSIZE : 0;
}

static void flush(struct sock *s, size_t split_bytes)
{
  struct segment g = s->corked;
  struct slice rest = bytes_slice(&s->out.bytes);
  for (; split_bytes > 0 && rest.length > split_bytes; rest.length -= split_bytes) {
    g.data = (struct slice){rest.data, split_bytes};
    segment_send(&g);
    rest.data += split_bytes;
  }
  g.data = rest;
  segment_send(&g);
  s->out.bytes.length = 0;
  s->corked.port = 0;
}

void datagrams_flush(struct sock *s)
{
  if (s->corked.port != 0)
    flush(s, (size_t)options_value(s, OPTION_DATAGRAM_BYTES));
}

static int send_udp(const struct thread *t, const struct transfer *x, struct sock *s, int copy,
                    struct slice data)
{
  struct segment g = s->corked;
  size_t split_bytes = (size_t)options_value(s, OPTION_DATAGRAM_BYTES);
  if (x->flags & MSG_OOB)
    return -EOPNOTSUPP;
  int error = g.port == 0 ? make_header(t, x, s, &g) : 0;
  if (error == 0)
    error = ancillary_apply(t, x, &g, &split_bytes);
  if (error == 0)
    error = check_size(s, g.dest_ip, s->out.bytes.length + data.length, split_bytes);
  if (error != 0)
    return error;
  if (s->error != 0 || s->is_write_shut)
    return s->error != 0 ? -pair_take_error(s, copy) : -EPIPE;
  s->corked = g;
  memcpy(node_extend(&s->out.bytes, data.length), data.data, data.length);
  if (!(x->flags & MSG_MORE) && !options_value(s, OPTION_CORK))
    flush(s, split_bytes);
  return 0;
}

long datagrams_send(const struct thread *t, const struct transfer *x, struct sock *s, int copy)
{
  static char bytes[MAX_DATAGRAM_BYTES];
  if (x->buffers.total > sizeof bytes)
    return -EMSGSIZE;
  if (buffers_gather(t, &x->buffers, bytes) != 0)
    return -EFAULT;
  const struct slice data = {bytes, x->buffers.total};
  const int error =
    s->type == SOCK_IS_NETLINK ? interfaces_answer(s, data) : send_udp(t, x, s, copy, data);
  return error != 0 ? error : (long)x->buffers.total;
}

/* --- receiving ---------------------------------------------------------- */

/* Gives the program a datagram or a refusal. Returns the result of its call. */
static long hand_over(const struct thread *t, const struct transfer *x, const struct sock *s,
                      const struct queued_segment *q)
{
  const struct segment *g = &q->segment;
  const struct address peer = {g->src_ip, (int)(g->kind == SEGMENT_REFUSED ? g->port : g->from)};
  const size_t length = g->data.length;
  const size_t count = length < x->buffers.total ? length : x->buffers.total;
  const int flags = (count < length ? MSG_TRUNC : 0) | (x->flags & MSG_ERRQUEUE);
  int error = buffers_scatter(t, &x->buffers, (struct slice){g->data.data, count});
  if (error == 0)
    error = ancillary_report_datagram(t, x, s, q, flags);
  if (error == 0)
    error = addresses_write(t, s, x->address, peer);
  return error != 0 ? error : (long)(x->flags & MSG_TRUNC ? length : count);
}

long datagrams_receive(struct thread *t, const struct transfer *x, struct sock *s, int copy)
{
  const bool wants_error = x->flags & MSG_ERRQUEUE;
  struct segment_queue *q = wants_error ? &s->errors : &s->queue;
  if (wants_error && q->first == nullptr)
    return -EAGAIN;
  if (!wants_error && s->error != 0)
    /* A batch would lose the error. */
    return t->batch.done > 0 ? -EAGAIN : -pair_take_error(s, copy);
  if (q->first == nullptr && s->is_read_shut && streams_may_wait(copy, x->flags))
    return 0;
  if (q->first == nullptr)
    return streams_await_input(t, copy, x->flags);
  const long result = hand_over(t, x, s, q->first);
  t->spins = 0;
  if (wants_error || !(x->flags & MSG_PEEK))
    free(segment_pop(q));
  if (wants_error)
    s->error = q->first != nullptr ? ECONNREFUSED : 0;
  if (s->queue.first == nullptr && s->error == 0 && !s->is_read_shut)
    pair_clear_readable(s, copy);
  return result;
}

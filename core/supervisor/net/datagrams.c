#include "supervisor/net/datagrams.h"

#include "supervisor/files/streams.h"
#include "supervisor/net/addresses.h"
#include "supervisor/net/hosts.h"
#include "supervisor/net/interfaces.h"
#include "supervisor/net/pair.h"
#include "supervisor/net/ports.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

enum { MAX_DATAGRAM_BYTES = 65507, MAX_QUEUED_BYTES = 212992 };

/* Only a connected socket hears of a refusal, so only its datagrams have its id. */
void datagrams_take(const struct segment *g)
{
  struct sock *s = g->kind == SEGMENT_UDP ? ports_receiver_of(g) : sock_with_id(g->dest_id);
  if (g->kind == SEGMENT_REFUSED) {
    if (s == NULL || s->state == SOCK_DEAD || s->peer_ip != g->src_ip || s->peer_port != g->port)
      return;
    s->error = ECONNREFUSED;
    pair_set_readable(s);
  } else if (s != NULL && s->queue.bytes < MAX_QUEUED_BYTES) {
    segment_push(&s->queue, g);
    pair_set_readable(s);
  } else if (s == NULL && g->src_id != 0) {
    segment_send(&(struct segment){.kind = SEGMENT_REFUSED,
                                   .src_ip = g->dest_ip,
                                   .dest_ip = g->src_ip,
                                   .port = g->port,
                                   .is_reply = 1,
                                   .dest_id = g->src_id});
  }
}

long datagrams_connect(const struct thread *t, struct sock *s, struct region address)
{
  struct address to = {0};
  sa_family_t family;
  if (tracee_peek(t, address.at, &family, sizeof family) != 0)
    return -EFAULT;
  if (family == AF_UNSPEC) {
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

/* Finds where the thread's call sends to. Returns 0, or -errno. */
static int read_destination(const struct thread *t, const struct transfer *x, const struct sock *s,
                            struct address *to)
{
  if (x->control.size > 0)
    return notes_refuse(EINVAL, "called sendmsg with control messages on a UDP socket");
  *to = (struct address){s->peer_ip, s->peer_port};
  if (x->address.size == 0)
    return s->peer_ip != 0 ? 0 : -EDESTADDRREQ;
  const int error = addresses_read(t, x->address, to);
  return error != 0 ? error : to->port == 0 ? -EINVAL : addresses_route(s, to);
}

static int send_udp(const struct thread *t, const struct transfer *x, struct sock *s, int copy,
                    struct slice data)
{
  struct address to = {0};
  int error = read_destination(t, x, s, &to);
  if (error != 0 || (error = ports_assign(s)) != 0)
    return error;
  if (s->error != 0 || s->is_write_shut)
    return s->error != 0 ? -pair_take_error(s, copy) : -EPIPE;
  if (x->flags & (MSG_MORE | MSG_OOB))
    return notes_refuse(EOPNOTSUPP, "sent a datagram with MSG_MORE or MSG_OOB");
  segment_send(&(struct segment){.kind = SEGMENT_UDP,
                                 .src_ip = s->ip != 0 ? s->ip : hosts_source_for(to.ip),
                                 .dest_ip = to.ip,
                                 .port = to.port,
                                 .from = s->port,
                                 .src_id = s->peer_ip != 0 ? s->id : 0,
                                 .data = data});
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

/* Stores the sender and the flags of a datagram where the call wants them. */
static int write_sender(const struct thread *t, const struct transfer *x, const struct sock *s,
                        const struct segment *g, int is_cut)
{
  const struct address from = {g->src_ip, (int)g->from};
  const int flags = is_cut ? MSG_TRUNC : 0;
  if (x->flags_at != 0 && (region_write(t, x->control, "", 0) != 0 ||
                           tracee_poke(t, x->flags_at, &flags, sizeof flags) != 0))
    return -EFAULT;
  return addresses_write(t, s, x->address, from);
}

long datagrams_receive(struct thread *t, const struct transfer *x, struct sock *s, int copy)
{
  const int flags = x->flags;
  if (flags & MSG_ERRQUEUE)
    return -EAGAIN;
  if (s->error != 0)
    return -pair_take_error(s, copy);
  if (s->queue.first == NULL)
    return s->is_read_shut && streams_may_wait(copy, flags) ? 0
                                                            : streams_await_input(t, copy, flags);
  const struct segment *g = &s->queue.first->segment;
  const size_t length = g->data.length,
               count = length < x->buffers.total ? length : x->buffers.total;
  int error = buffers_scatter(t, &x->buffers, (struct slice){g->data.data, count});
  if (error == 0)
    error = write_sender(t, x, s, g, count < length);
  t->spins = 0;
  if (!(flags & MSG_PEEK))
    free(segment_pop(&s->queue));
  if (s->queue.first == NULL && !s->is_read_shut)
    pair_clear_readable(s, copy);
  return error != 0 ? error : (long)(flags & MSG_TRUNC ? length : count);
}

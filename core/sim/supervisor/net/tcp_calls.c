#include "sim/supervisor/net/tcp_calls.h"

#include "sim/supervisor/calls/calls.h"
#include "sim/supervisor/files/streams.h"
#include "sim/supervisor/net/addresses.h"
#include "sim/supervisor/net/ancillary.h"
#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/handshake.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/outflow.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"
#include "sim/supervisor/net/renew.h"
#include "sim/supervisor/requests/message.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/scheduler/signals.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MAX_BACKLOG = 4096, MAX_PEEK_BYTES = 128 << 10 };

/* --- opening ------------------------------------------------------------ */

long tcp_calls_listen(struct sock *s, int copy, unsigned backlog)
{
  if (s->state != SOCK_FRESH && s->state != SOCK_LISTENING)
    return -EINVAL;
  if (s->state == SOCK_FRESH) {
    if (ports_assign(s) != 0 || ports_is_taken(s, s->ip, s->port))
      return -EADDRINUSE;
    pair_block_writes(copy);
  }
  s->state = SOCK_LISTENING;
  s->backlog = backlog < MAX_BACKLOG ? (int)backlog : MAX_BACKLOG;
  return 0;
}

long tcp_calls_accept(struct thread *t, struct sock *listener, int copy, struct region peer,
                      int flags)
{
  if (listener->state != SOCK_LISTENING || flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC))
    return -EINVAL;
  struct sock *s = handshake_first_waiting(listener);
  if (s == nullptr)
    return streams_await_input(t, copy, 0);
  const long fd = pair_open(t, s, flags);
  if (fd < 0)
    return fd;
  s->listener = nullptr;
  t->spins = 0;
  if (handshake_first_waiting(listener) == nullptr)
    pair_clear_readable(listener, copy);
  inflow_deliver(s);
  (void)addresses_write(t, s, peer, (struct address){s->peer_ip, s->peer_port});
  return fd;
}

static int begin_connect(const struct thread *t, struct sock *s, int copy, struct region address)
{
  struct address to;
  int error = addresses_read(t, address, &to);
  if (error != 0 || (error = addresses_route(s, &to)) != 0 || (error = ports_assign(s)) != 0)
    return error;
  s->peer_ip = to.ip;
  s->peer_port = to.port;
  s->ip = s->ip != 0 ? s->ip : hosts_source_for(to.ip);
  s->reconnect_error = 0;
  handshake_begin(s, copy);
  return 0;
}

static void disconnect(struct thread *t, struct sock *s, const struct descriptor *d)
{
  if (s->state == SOCK_FRESH)
    return;
  shortcuts_forget_reads();
  if (s->state == SOCK_OPEN) {
    outflow_transmit(s);
    connection_abort(s);
  } else if (s->state == SOCK_LISTENING) {
    handshake_stop_listening(s);
  } else {
    connection_end(s, 0);
  }
  renew_socket(t, s, d);
}

long tcp_calls_connect(struct thread *t, struct sock *s, const struct descriptor *d,
                       struct region address)
{
  const int copy = d->copy;
  if (!t->is_retry && addresses_is_unspecified(t, address)) {
    disconnect(t, s, d);
    return 0;
  }
  if (s->state == SOCK_FRESH) {
    const int error = begin_connect(t, s, copy, address);
    if (error != 0 || !streams_may_wait(copy, 0))
      return error != 0 ? error : -EINPROGRESS;
  }
  if (s->state == SOCK_CONNECTING) {
    const long result = streams_may_wait(copy, 0) ? streams_wait(t, copy, SO_SNDTIMEO) : -EALREADY;
    return result == -EAGAIN ? -EINPROGRESS : result;
  }
  if (s->reconnect_error != 0)
    return -s->reconnect_error;
  s->reconnect_error = EISCONN;
  if (s->state == SOCK_OPEN || (t->is_retry && s->peer_id != 0))
    return 0;
  const int error = pair_take_error(s, copy);
  renew_socket(t, s, d);
  return error != 0 ? -error : -ECONNABORTED;
}

long tcp_calls_shutdown(struct sock *s, int copy, int how)
{
  if (s->reconnect_error == 0)
    s->reconnect_error = s->state == SOCK_OPEN ? EISCONN : EINVAL;
  if (s->state == SOCK_FRESH || s->state == SOCK_DEAD)
    return -ENOTCONN;
  if (s->state == SOCK_LISTENING && how != SHUT_WR)
    handshake_stop_listening(s);
  else if (s->state == SOCK_CONNECTING)
    connection_end(s, ECONNRESET);
  if (s->state != SOCK_OPEN)
    return 0;
  s->is_write_shut |= how != SHUT_RD;
  s->is_read_shut |= how != SHUT_WR;
  if (s->is_read_shut)
    s->in.bytes.length = 0;
  if (s->is_write_shut) {
    outflow_collect(s, 1);
    s->out.has_ended = true;
  }
  /* The pair stays open for writing as long as it can, or pair_close could not give it an error. */
  if (s->is_read_shut || s->in.is_fin_told)
    (void)shutdown(copy, s->is_write_shut ? SHUT_RDWR : SHUT_RD);
  pair_note_change(s);
  return 0;
}

/* --- reading and writing ------------------------------------------------ */

/* The bytes that a read waits for before it takes any. */
static size_t threshold(const struct transfer *x, const struct sock *s)
{
  const int peeks_all = x->flags & MSG_PEEK && x->flags & MSG_WAITALL;
  const size_t mark = peeks_all ? MAX_PEEK_BYTES : (size_t)options_value(s, OPTION_LOW_WATER);
  return mark < x->buffers.total ? mark : x->buffers.total;
}

/* With MSG_TRUNC, TCP drops the bytes. */
static long discard(const struct transfer *x, int copy)
{
  static char dropped[MAX_PEEK_BYTES];
  const size_t count = x->buffers.total < sizeof dropped ? x->buffers.total : sizeof dropped;
  const ssize_t n = recv(copy, dropped, count, MSG_DONTWAIT | (x->flags & MSG_PEEK));
  return n < 0 ? -errno : n;
}

/* Handles a read with flags or options that the pair cannot provide, such as SO_RCVLOWAT. */
static long read_with_options(struct thread *t, const struct transfer *x,
                              const struct descriptor *d, struct sock *s)
{
  const size_t unread = (size_t)inflow_unread(s, d->copy);
  long result = 0;
  s->has_reader = true;
  inflow_deliver(s);
  if (t->moved == 0 && unread < threshold(x, s) && inflow_expects_more(s))
    result = streams_await_input(t, d->copy, x->flags);
  if (result == CALL_PARK)
    descriptors_await_change(t);
  else if (result == 0 || unread > 0)
    result =
      x->flags & MSG_TRUNC ? discard(x, d->copy) : transfer_complete(t, x, streams_read(t, x, d));
  if (result == CALL_PARK)
    return result;
  s->has_reader = false;
  inflow_apply_low_water(s, d->copy);
  if (result >= 0 && ancillary_report_stream(t, x, s, inflow_unread(s, d->copy)) != 0)
    return -EFAULT;
  return result;
}

long tcp_calls_read(struct thread *t, const struct transfer *x, const struct descriptor *d,
                    struct sock *s)
{
  if (x->flags & MSG_ERRQUEUE)
    return -EAGAIN;
  if (s->state == SOCK_FRESH || s->state == SOCK_LISTENING)
    return -ENOTCONN;
  if (s->in.bytes.length > 0)
    inflow_deliver(s);
  if (s->state == SOCK_DEAD && inflow_unread(s, d->copy) == 0)
    return t->moved > 0 || s->in.has_fin ? (long)t->moved : -pair_take_error(s, d->copy);
  if (threshold(x, s) > 1 || options_value(s, OPTION_LOW_WATER) > 1 || x->flags & MSG_TRUNC ||
      x->control.size > 0)
    return read_with_options(t, x, d, s);
  if (s->state == SOCK_OPEN && x->has_shortcut)
    shortcuts_allow_reads(t, d);
  return streams_read(t, x, d);
}

long tcp_calls_fail_write(struct thread *t, struct sock *s, int copy, int flags)
{
  if (t->moved > 0)
    return (long)t->moved;
  const int error = s->error != 0 ? pair_take_error(s, copy) : EPIPE;
  if (error == EPIPE && !(flags & MSG_NOSIGNAL))
    signals_send(t->process, t, &(siginfo_t){.si_signo = SIGPIPE, .si_code = SI_USER});
  return -error;
}

/* TCP ignores an address and control messages, but the pair would not. */
static long write_to_pair(struct thread *t, const struct transfer *x, const struct descriptor *d)
{
  if (x->address.size == 0 && x->control.size == 0)
    return streams_write(t, x, d);
  const struct transfer plain = message_redirect_send(x, SLICE(""), SLICE(""));
  return transfer_complete(t, &plain, streams_write(t, &plain, d));
}

/* A write that fits in the send buffer bypasses the pair. Otherwise each read from our end would
 * wake a program that waits for room with EPOLLET, as Go's runtime does for all of its sockets. */
long tcp_calls_write(struct thread *t, const struct transfer *x, const struct descriptor *d,
                     struct sock *s)
{
  struct bytes *out = &s->out.bytes;
  const size_t total = x->buffers.total;
  if (x->flags & MSG_FASTOPEN) /* as on a kernel with Fast Open turned off */
    return -EOPNOTSUPP;
  if (s->state == SOCK_CONNECTING)
    return streams_may_wait(d->copy, x->flags) ? streams_wait(t, d->copy, SO_SNDTIMEO) : -EAGAIN;
  if (s->state != SOCK_OPEN || s->is_write_shut)
    return tcp_calls_fail_write(t, s, d->copy, x->flags);
  if (s->has_unread || t->moved > 0 ||
      out->length + total > (size_t)options_window(s, OPTION_SEND_BUFFER)) {
    s->has_unread = true;
    return write_to_pair(t, x, d);
  }
  t->spins = 0;
  if (buffers_gather(t, &x->buffers, node_extend(out, total)) == 0)
    return (long)total;
  out->length -= total;
  return -EFAULT;
}

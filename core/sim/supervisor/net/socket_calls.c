#include "sim/supervisor/net/socket_calls.h"

#include "sim/supervisor/net/addresses.h"
#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/datagrams.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"
#include "sim/supervisor/net/tcp_calls.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

enum { TYPE_MASK = 0xf };

struct sock *socket_calls_find(const struct thread *t, const struct descriptor *d)
{
  struct sock *s = S_ISSOCK(d->file.st_mode) ? sock_with_inode(d->file.st_ino) : nullptr;
  if (s != nullptr) {
    s->user = t->process->id;
    s->user_fd = d->fd;
  }
  return s;
}

/* Returns the enum sock_type that a call of socket asks for, or -errno. */
static int type_of(int family, int type, int protocol)
{
  if (family == AF_NETLINK && protocol == NETLINK_ROUTE)
    return SOCK_IS_NETLINK;
  if (family != AF_INET)
    return notes_decline(EAFNOSUPPORT, "family not supported", "called socket for %s",
                         family == AF_INET6 ? "IPv6" : "a family other than IPv4");
  if (type != SOCK_STREAM && type != SOCK_DGRAM)
    return notes_refuse(EPERM, "called socket for neither TCP nor UDP");
  if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP))
    return notes_decline(EPROTONOSUPPORT, "protocol not supported",
                         "called socket for the protocol %d", protocol);
  return type == SOCK_STREAM ? SOCK_IS_TCP : SOCK_IS_UDP;
}

long socket_calls_open(struct thread *t, int family, int type, int protocol)
{
  const int ours = type_of(family, type & TYPE_MASK, protocol);
  if (ours < 0)
    return ours;
  struct sock *s = sock_add((enum sock_type)ours);
  const long fd = pair_open(t, s, type);
  if (fd < 0)
    connection_end(s, 0);
  if (s->type == SOCK_IS_NETLINK)
    s->port = t->process->id;
  return fd;
}

long socket_calls_bind(const struct thread *t, struct sock *s, struct region address)
{
  struct address a;
  if (s->type == SOCK_IS_NETLINK)
    return 0;
  const int error = addresses_read(t, address, &a);
  if (error != 0)
    return error;
  if (a.ip != 0 && !hosts_is_own(a.ip) && !options_value(s, OPTION_FREE_BIND))
    return -EADDRNOTAVAIL;
  if (s->port != 0 || s->state != SOCK_FRESH)
    return -EINVAL;
  net_pump(); /* the last owner of the port may have closed it */
  if (a.port != 0 && ports_is_taken(s, a.ip, a.port))
    return -EADDRINUSE;
  s->ip = s->bound_ip = a.ip;
  s->port = s->bound_port = a.port;
  if (options_value(s, OPTION_BINDS_NO_PORT))
    return 0;
  return ports_assign(s) != 0 ? -EADDRINUSE : 0;
}

long socket_calls_name(const struct thread *t, const struct sock *s, int of_peer,
                       struct region address)
{
  if (!of_peer)
    return addresses_write(t, s, address, (struct address){s->ip, s->port});
  if (s->type == SOCK_IS_TCP ? s->state != SOCK_OPEN : s->peer_port == 0)
    return -ENOTCONN;
  return addresses_write(t, s, address, (struct address){s->peer_ip, s->peer_port});
}

long socket_calls_shutdown(struct sock *s, int copy, int how)
{
  if (how < SHUT_RD || how > SHUT_RDWR)
    return -EINVAL;
  if (s->type == SOCK_IS_TCP)
    return tcp_calls_shutdown(s, copy, how);
  s->is_write_shut |= how != SHUT_RD;
  s->is_read_shut |= how != SHUT_WR;
  if (s->is_read_shut)
    pair_set_readable(s);
  return s->peer_ip != 0 ? 0 : -ENOTCONN;
}

static long refuse_urgent_data(void)
{
  return notes_refuse(EOPNOTSUPP, "used MSG_OOB on a TCP socket");
}

long socket_calls_receive(struct thread *t, const struct transfer *x, const struct descriptor *d,
                          struct sock *s)
{
  if (s->type != SOCK_IS_TCP)
    return datagrams_receive(t, x, s, d->copy);
  return x->flags & MSG_OOB ? refuse_urgent_data() : tcp_calls_read(t, x, d, s);
}

long socket_calls_send(struct thread *t, const struct transfer *x, const struct descriptor *d,
                       struct sock *s)
{
  if (x->flags & MSG_ZEROCOPY && options_value(s, OPTION_ZERO_COPY))
    return notes_refuse(ENOBUFS, "sent with MSG_ZEROCOPY");
  if (s->type != SOCK_IS_TCP)
    return datagrams_send(t, x, s, d->copy);
  return x->flags & MSG_OOB ? refuse_urgent_data() : tcp_calls_write(t, x, d, s);
}

int socket_calls_count(const struct sock *s, int copy, unsigned request)
{
  if (s->state == SOCK_LISTENING)
    return -EINVAL;
  if (request == SIOCOUTQNSD)
    return (int)(s->out.acked + (int64_t)s->out.bytes.length - s->out.sent);
  if (request == SIOCOUTQ)
    return (int)s->out.bytes.length;
  if (s->type == SOCK_IS_TCP)
    return inflow_unread(s, copy);
  return s->queue.first != nullptr ? (int)s->queue.first->segment.data.length : 0;
}

/* sendfile and splice move bytes through the pair itself, so it must carry a connection. */
long socket_calls_prepare_copy(struct thread *t, struct sock *s, int copy, bool is_target)
{
  if (s->type != SOCK_IS_TCP)
    return notes_refuse(EINVAL, "called sendfile or splice on a UDP socket");
  if (s->state != SOCK_OPEN && s->state != SOCK_DEAD)
    return s->state == SOCK_CONNECTING ? -EAGAIN : -ENOTCONN;
  if (is_target && (s->is_write_shut || s->state == SOCK_DEAD))
    return tcp_calls_fail_write(t, s, copy, 0);
  s->has_unread |= is_target && s->state == SOCK_OPEN;
  return 0;
}

#include "supervisor/net/socket_calls.h"

#include "supervisor/calls/calls.h"
#include "supervisor/net/addresses.h"
#include "supervisor/net/connection.h"
#include "supervisor/net/datagrams.h"
#include "supervisor/net/hosts.h"
#include "supervisor/net/interfaces.h"
#include "supervisor/net/net.h"
#include "supervisor/net/options.h"
#include "supervisor/net/pair.h"
#include "supervisor/net/ports.h"
#include "supervisor/net/tcp.h"
#include "supervisor/net/tcp_calls.h"
#include "supervisor/scheduler/descriptors.h"
#include "supervisor/scheduler/shortcuts.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

enum { TYPE_MASK = 0xf };

/* --- making and naming -------------------------------------------------- */

/* Returns the enum sock_type that a call of socket asks for, or -errno. */
static int type_of(const struct thread *t)
{
  const int family = (int)t->args[0], type = (int)t->args[1] & TYPE_MASK;
  const int protocol = (int)t->args[2];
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

static long make_socket(struct thread *t)
{
  const int type = type_of(t);
  if (type < 0)
    return type;
  struct sock *s = sock_add((enum sock_type)type);
  const long fd = pair_open(t, s, t->args[1]);
  if (fd < 0)
    connection_end(s, 0);
  if (type == SOCK_IS_NETLINK)
    s->port = t->process->id;
  return fd;
}

static long bind_socket(const struct thread *t, struct sock *s)
{
  struct address a;
  const int error = addresses_read(t, t->args[1], t->args[2], &a);
  if (error != 0)
    return error;
  if (a.ip != 0 && !hosts_is_own(a.ip))
    return -EADDRNOTAVAIL;
  if (s->port != 0 || s->state != SOCK_FRESH)
    return -EINVAL;
  net_pump(); /* the last owner of the port may have closed it */
  if (a.port != 0 && ports_is_taken(s, a.ip, a.port))
    return -EADDRINUSE;
  s->ip = s->bound_ip = a.ip;
  s->port = s->bound_port = a.port;
  return ports_assign(s) != 0 ? -EADDRINUSE : 0;
}

static long tell_peer(const struct thread *t, const struct sock *s)
{
  if (s->type == SOCK_IS_TCP ? s->state != SOCK_OPEN : s->peer_port == 0)
    return -ENOTCONN;
  return addresses_write(t, s, t->args[1], t->args[2], (struct address){s->peer_ip, s->peer_port});
}

static long shut_down(struct thread *t, struct sock *s, int copy)
{
  const int how = (int)t->args[1];
  if (how < SHUT_RD || how > SHUT_RDWR)
    return -EINVAL;
  if (s->type == SOCK_IS_TCP)
    return tcp_calls_shutdown(t, s, copy);
  s->is_write_shut |= how != SHUT_RD;
  s->is_read_shut |= how != SHUT_WR;
  if (s->is_read_shut)
    pair_set_readable(s);
  return s->peer_ip != 0 ? 0 : -ENOTCONN;
}

static long count_bytes(const struct thread *t, const struct sock *s, int copy)
{
  int count = 0;
  if (s->state == SOCK_LISTENING)
    return -EINVAL;
  if ((unsigned)t->args[1] != FIONREAD)
    count = (int)s->out.bytes.length;
  else if (s->type == SOCK_IS_TCP)
    count = tcp_calls_unread(s, copy);
  else if (s->queue.first != NULL)
    count = (int)s->queue.first->segment.data.length;
  return tracee_poke(t, t->args[2], &count, sizeof count);
}

/* sendfile and splice move bytes through the pair itself, so it must carry a connection. */
static long check_copy(struct sock *s, int is_target)
{
  if (s->type != SOCK_IS_TCP)
    return notes_refuse(EINVAL, "called sendfile or splice on a UDP socket");
  if (s->state != SOCK_OPEN && s->state != SOCK_DEAD)
    return s->state == SOCK_CONNECTING ? -EAGAIN : -ENOTCONN;
  if (is_target && s->is_write_shut)
    return -EPIPE;
  s->has_unread |= is_target && s->state == SOCK_OPEN;
  return CALL_NOT_NETWORK;
}

/* --- choosing the handler ----------------------------------------------- */

static long try_on(struct thread *t, struct sock *s, int copy)
{
  const int is_tcp = s->type == SOCK_IS_TCP, is_netlink = s->type == SOCK_IS_NETLINK;
  long result;
  switch (t->number) {
  case SYS_bind:
    return is_netlink ? 0 : bind_socket(t, s);
  case SYS_listen:
    return is_tcp ? tcp_calls_listen(t, s, copy) : -EOPNOTSUPP;
  case SYS_accept:
  case SYS_accept4:
    return is_tcp ? tcp_calls_accept(t, s, copy) : -EOPNOTSUPP;
  case SYS_connect:
    return is_tcp ? tcp_calls_connect(t, s, copy) : is_netlink ? 0 : datagrams_connect(t, s);
  case SYS_shutdown:
    return shut_down(t, s, copy);
  case SYS_getsockname:
    return addresses_write(t, s, t->args[1], t->args[2], (struct address){s->ip, s->port});
  case SYS_getpeername:
    return tell_peer(t, s);
  case SYS_getsockopt:
    return options_get(t, s, copy);
  case SYS_setsockopt:
    result = options_set(t, s);
    tcp_keep_alive(s);
    return result;
  case SYS_ioctl:
    return count_bytes(t, s, copy);
  case SYS_sendfile:
    return check_copy(s, 1);
  case SYS_read:
  case SYS_readv:
  case SYS_preadv2:
  case SYS_recvfrom:
  case SYS_recvmsg:
    return is_tcp ? tcp_calls_read(t, s, copy) : datagrams_receive(t, s, copy);
  default:
    return is_tcp ? tcp_calls_write(t, s, copy) : datagrams_send(t, s, copy);
  }
}

/* Watches a descriptor if it is a network socket, and returns that; else NULL. */
static struct sock *watch(struct thread *t, long fd, int events, int *copy)
{
  struct stat file;
  *copy = descriptors_watch(t, (int)fd, events);
  struct sock *s =
    fstat(*copy, &file) == 0 && S_ISSOCK(file.st_mode) ? sock_with_inode(file.st_ino) : NULL;
  if (s == NULL) {
    descriptors_forget(t);
    return NULL;
  }
  s->user = t->process->id;
  s->user_fd = (int)fd;
  return s;
}

static long try_on_first(struct thread *t, int events)
{
  int copy;
  struct sock *s = watch(t, t->args[0], events, &copy);
  return s != NULL ? try_on(t, s, copy) : CALL_NOT_NETWORK;
}

static long try_splice(struct thread *t)
{
  int copy;
  struct sock *s = watch(t, t->args[0], 0, &copy);
  if (s != NULL)
    return check_copy(s, 0);
  s = watch(t, t->args[2], 0, &copy);
  return s != NULL ? check_copy(s, 1) : CALL_NOT_NETWORK;
}

/* Any socket would pass a request about interfaces on to the real ones. */
static long try_ioctl(struct thread *t)
{
  const unsigned request = (unsigned)t->args[1];
  if (request == FIONBIO)
    shortcuts_forget_reads();
  if (request == FIONREAD || request == SIOCOUTQ || request == SIOCOUTQNSD)
    return try_on_first(t, 0);
  if (_IOC_TYPE(request) == SOCK_IOC_TYPE && request >= SIOCADDRT)
    return interfaces_ioctl(t);
  return CALL_NOT_NETWORK;
}

static long try_call(struct thread *t)
{
  switch (t->number) {
  case SYS_socket:
    return (int)t->args[0] == AF_UNIX ? CALL_NOT_NETWORK : make_socket(t);
  case SYS_ioctl:
    return try_ioctl(t);
  case SYS_fcntl:
    if ((int)t->args[1] != F_SETFL)
      return CALL_NOT_NETWORK;
    shortcuts_forget_reads();
    return CALL_KERNEL;
  case SYS_splice:
    return try_splice(t);
  case SYS_connect:
  case SYS_write:
  case SYS_writev:
  case SYS_pwritev2:
  case SYS_sendto:
  case SYS_sendmsg:
  case SYS_sendfile:
    return try_on_first(t, POLLOUT);
  case SYS_bind:
  case SYS_listen:
  case SYS_accept:
  case SYS_accept4:
  case SYS_shutdown:
  case SYS_getsockname:
  case SYS_getpeername:
  case SYS_getsockopt:
  case SYS_setsockopt:
  case SYS_read:
  case SYS_readv:
  case SYS_preadv2:
  case SYS_recvfrom:
  case SYS_recvmsg:
    return try_on_first(t, POLLIN);
  default:
    return CALL_NOT_NETWORK;
  }
}

long socket_calls_try(struct thread *t)
{
  const long result = try_call(t);
  if (result == CALL_NOT_NETWORK)
    descriptors_forget(t);
  return result;
}

/* Calls that make, name, connect and configure sockets. */
#include "sim/supervisor/dispatch/dispatch.h"

#include "sim/supervisor/files/unix_sockets.h"
#include "sim/supervisor/net/datagrams.h"
#include "sim/supervisor/net/option_calls.h"
#include "sim/supervisor/net/socket_calls.h"
#include "sim/supervisor/net/tcp_calls.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>

/* Finds the descriptor in the first argument. Returns its network socket, or NULL. */
static struct sock *find(struct thread *t, int events, struct descriptor *d)
{
  *d = descriptors_find(t, (int)t->args[0], events);
  return socket_calls_find(t, d);
}

/* Returns the region for two arguments that pass a value in: its address and its size. */
static struct region given(const long a[2])
{
  return (struct region){.at = a[0], .size = (int)a[1]};
}

/* Returns the region for two arguments that ask for a value: a buffer, and the address of the
 * buffer's size. */
static struct region asked(const long a[2])
{
  return (struct region){.at = a[0], .size_at = a[1]};
}

long call_socket(struct thread *t)
{
  const int family = (int)t->args[0], type = (int)t->args[1], protocol = (int)t->args[2];
  if (!node.is_server || family == AF_UNIX)
    return unix_socket(family);
  return socket_calls_open(t, family, type, protocol);
}

long call_bind(struct thread *t)
{
  const struct region address = given(t->args + 1);
  struct descriptor d;
  struct sock *s = find(t, 0, &d);
  return s != nullptr ? socket_calls_bind(t, s, address) : unix_bind(t, &d, address);
}

long call_connect(struct thread *t)
{
  const struct region address = given(t->args + 1);
  struct descriptor d;
  struct sock *s = find(t, POLLOUT, &d);
  if (s == nullptr)
    return unix_connect(t, &d, address);
  if (s->type == SOCK_IS_TCP)
    return tcp_calls_connect(t, s, &d, address);
  return s->type == SOCK_IS_UDP ? datagrams_connect(t, s, address) : 0;
}

long call_listen(struct thread *t)
{
  const unsigned backlog = (unsigned)t->args[1];
  struct descriptor d;
  struct sock *s = find(t, 0, &d);
  if (s == nullptr)
    return unix_listen(&d);
  return s->type == SOCK_IS_TCP ? tcp_calls_listen(s, d.copy, backlog) : -EOPNOTSUPP;
}

long call_accept(struct thread *t)
{
  const struct region peer = asked(t->args + 1);
  const int flags = t->number == SYS_accept4 ? (int)t->args[3] : 0;
  struct descriptor d;
  struct sock *s = find(t, POLLIN, &d);
  if (s == nullptr)
    return unix_accept(t, &d, peer, flags);
  return s->type == SOCK_IS_TCP ? tcp_calls_accept(t, s, d.copy, peer, flags) : -EOPNOTSUPP;
}

long call_shutdown(struct thread *t)
{
  const int how = (int)t->args[1];
  struct descriptor d;
  struct sock *s = find(t, 0, &d);
  return s != nullptr ? socket_calls_shutdown(s, d.copy, how) : CALL_KERNEL;
}

long call_socket_name(struct thread *t)
{
  const struct region address = asked(t->args + 1);
  const int of_peer = t->number == SYS_getpeername;
  struct descriptor d;
  const struct sock *s = find(t, 0, &d);
  return s != nullptr ? socket_calls_name(t, s, of_peer, address)
                      : unix_name(t, &d, of_peer, address);
}

long call_getsockopt(struct thread *t)
{
  const struct option_request r = {(int)t->args[1], (int)t->args[2], asked(t->args + 3)};
  struct descriptor d;
  struct sock *s = find(t, 0, &d);
  if (s != nullptr)
    return option_calls_get(t, &r, s, d.copy);
  if (r.level == SOL_SOCKET && r.name == SO_PEERCRED)
    return unix_peer_credentials(t, &d, r.value);
  return CALL_KERNEL;
}

long call_setsockopt(struct thread *t)
{
  const struct option_request r = {(int)t->args[1], (int)t->args[2], given(t->args + 3)};
  struct descriptor d;
  struct sock *s = find(t, 0, &d);
  return s != nullptr ? option_calls_set(t, &r, s, d.copy) : CALL_KERNEL;
}

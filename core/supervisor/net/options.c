#include "supervisor/net/options.h"

#include "supervisor/calls/calls.h"
#include "supervisor/net/pair.h"
#include "supervisor/tracee/notes.h"
#include "supervisor/tracee/tracee.h"

#include <errno.h>
#include <limits.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

enum { FLAG = -1, BUFFER = -2 }; /* in place of a max */
enum { MIN_BUFFER_BYTES = 4608, MAX_BUFFER_BYTES = 212992 };

static const struct known {
  int level, name;
  int preset, min, max;
} known[] = {
  [OPTION_REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, 0, 0, FLAG},
  [OPTION_REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, 0, 0, FLAG},
  [OPTION_KEEP_ALIVE] = {SOL_SOCKET, SO_KEEPALIVE, 0, 0, FLAG},
  [OPTION_KEEP_IDLE_S] = {IPPROTO_TCP, TCP_KEEPIDLE, 7200, 1, 32767},
  [OPTION_KEEP_INTERVAL_S] = {IPPROTO_TCP, TCP_KEEPINTVL, 75, 1, 32767},
  [OPTION_KEEP_COUNT] = {IPPROTO_TCP, TCP_KEEPCNT, 9, 1, 127},
  [OPTION_USER_TIMEOUT_MS] = {IPPROTO_TCP, TCP_USER_TIMEOUT, 0, 0, INT_MAX},
  [OPTION_LINGERS] = {SOL_SOCKET, SO_LINGER, 0, 0, FLAG},
  [OPTION_LINGER_S] = {-1, -1, 0, 0, INT_MAX}, /* the second half of SO_LINGER */
  {SOL_SOCKET, SO_SNDBUF, MAX_BUFFER_BYTES, 0, BUFFER},
  {SOL_SOCKET, SO_RCVBUF, MAX_BUFFER_BYTES, 0, BUFFER},
  {SOL_SOCKET, SO_BROADCAST, 0, 0, FLAG},
  {SOL_SOCKET, SO_OOBINLINE, 0, 0, FLAG},
  {SOL_SOCKET, SO_PRIORITY, 0, 0, INT_MAX},
  {IPPROTO_TCP, TCP_NODELAY, 0, 0, FLAG},
  {IPPROTO_TCP, TCP_CORK, 0, 0, FLAG},
  {IPPROTO_TCP, TCP_QUICKACK, 1, 0, FLAG},
  {IPPROTO_TCP, TCP_DEFER_ACCEPT, 0, 0, INT_MAX},
  {IPPROTO_TCP, TCP_FASTOPEN, 0, 0, INT_MAX},
  {IPPROTO_TCP, TCP_NOTSENT_LOWAT, 0, 0, INT_MAX},
  {IPPROTO_TCP, TCP_MAXSEG, 536, 0, 32767},
  {IPPROTO_IP, IP_TOS, 0, INT_MIN, INT_MAX},
  {IPPROTO_IP, IP_TTL, 64, 1, 255},
  {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT, 0, IP_PMTUDISC_OMIT},
  {IPPROTO_IP, IP_MULTICAST_ALL, 1, 0, FLAG},
  {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 0, 0, FLAG},
  {IPPROTO_IP, IP_RECVERR, 0, 0, FLAG},
};
_Static_assert(COUNT(known) <= SOCK_OPTIONS, "a socket has room for all options");

static int value_at(const struct sock *s, int place)
{
  return s->options.given >> place & 1 ? s->options.values[place] : known[place].preset;
}

int options_value(const struct sock *s, enum option option)
{
  return value_at(s, (int)option);
}

/* These work on the pair as they would on the socket. */
static int is_the_kernels(int level, int name)
{
  return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO || name == SO_RCVLOWAT);
}

/* Returns the place of the call's option in `known`, or -errno. */
static int find(const struct option_request *r, const struct sock *s, const char *call)
{
  const int level = r->level, name = r->name;
  if (level == IPPROTO_IPV6 || (level == IPPROTO_TCP && s->type != SOCK_IS_TCP))
    return call[0] == 's' ? -ENOPROTOOPT : -EOPNOTSUPP;
  for (int place = 0; place < (int)COUNT(known); place++)
    if (known[place].level == level && known[place].name == name && level >= 0)
      return place;
  return notes_refuse(ENOPROTOOPT, "called %s for the option %d of level %d", call, name, level);
}

static int store(struct sock *s, int place, int value)
{
  const struct known *k = &known[place];
  if (k->max == FLAG) {
    value = value != 0;
  } else if (k->max == BUFFER) {
    value = value < 0 || value > MAX_BUFFER_BYTES ? 2 * MAX_BUFFER_BYTES : 2 * value;
    value = value < MIN_BUFFER_BYTES ? MIN_BUFFER_BYTES : value;
  } else if (value < k->min || value > k->max) {
    return -EINVAL;
  }
  s->options.given |= UINT32_C(1) << place;
  s->options.values[place] = value;
  return 0;
}

long options_set(const struct thread *t, const struct option_request *r, struct sock *s)
{
  int values[2];
  if (is_the_kernels(r->level, r->name))
    return CALL_KERNEL;
  const int place = find(r, s, "setsockopt");
  const size_t size = place == OPTION_LINGERS ? sizeof values : sizeof *values;
  if (place < 0 || r->value.size < (int)size)
    return place < 0 ? place : -EINVAL;
  if (tracee_peek(t, r->value.at, values, size) != 0)
    return -EFAULT;
  if (place == OPTION_LINGERS && values[0] != 0)
    (void)store(s, OPTION_LINGER_S, values[1] < 0 ? INT_MAX : values[1]);
  return store(s, place, values[0]);
}

/* The options that a program can only read. Returns whether the name is one of them. */
static int read_state(struct sock *s, int copy, int name, int *value)
{
  static const int protocols[] = {IPPROTO_TCP, IPPROTO_UDP, NETLINK_ROUTE};
  static const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_RAW};
  switch (name) {
  case SO_ERROR:
    *value = pair_take_error(s, copy);
    return 1;
  case SO_TYPE:
    *value = types[s->type];
    return 1;
  case SO_DOMAIN:
    *value = s->type == SOCK_IS_NETLINK ? AF_NETLINK : AF_INET;
    return 1;
  case SO_PROTOCOL:
    *value = protocols[s->type];
    return 1;
  case SO_ACCEPTCONN:
    *value = s->state == SOCK_LISTENING;
    return 1;
  default:
    return 0;
  }
}

long options_get(const struct thread *t, const struct option_request *r, struct sock *s, int copy)
{
  const int level = r->level, name = r->name;
  int values[2] = {0, options_value(s, OPTION_LINGER_S)}, size = sizeof *values;
  if (is_the_kernels(level, name))
    return CALL_KERNEL;
  if (level == IPPROTO_IP && name == IP_OPTIONS) {
    size = 0; /* a packet has none */
  } else if (level != SOL_SOCKET || !read_state(s, copy, name, values)) {
    const int place = find(r, s, "getsockopt");
    if (place < 0)
      return place;
    values[0] = value_at(s, place);
    size = place == OPTION_LINGERS ? sizeof values : sizeof *values;
  }
  return region_write(t, r->value, values, (size_t)size);
}

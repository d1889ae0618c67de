#include "sim/supervisor/net/addresses.h"

#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/tracee/notes.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netlink.h>
#include <stdio.h>

int addresses_read(const struct thread *t, struct region from, struct address *a)
{
  struct sockaddr_in given;
  const int size = region_read(t, from, &given, sizeof given, sizeof given);
  if (size < 0)
    return size;
  *a = (struct address){ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
  return given.sin_family == AF_INET ? 0 : -EAFNOSUPPORT;
}

bool addresses_is_unspecified(const struct thread *t, struct region from)
{
  sa_family_t family;
  return region_read(t, from, &family, sizeof family, sizeof family) > 0 && family == AF_UNSPEC;
}

struct sockaddr_in addresses_encode(struct address a)
{
  return (struct sockaddr_in){AF_INET, htons((uint16_t)a.port), {htonl(a.ip)}, {}};
}

int addresses_route(const struct sock *s, struct address *to)
{
  if (to->ip == 0)
    to->ip = s->bound_ip != 0 ? s->bound_ip : INADDR_LOOPBACK;
  if (hosts_name_of(to->ip) == nullptr) {
    char text[32];
    (void)snprintf(text, sizeof text, "%s:%d", inet_ntoa((struct in_addr){htonl(to->ip)}),
                   to->port);
    notes_add_once(TURN_NOTE_UNREACHABLE, text);
    return -ENETUNREACH;
  }
  const int interface = options_value(s, OPTION_INTERFACE);
  if ((interface != 0 && interface != interfaces_index_of(to->ip)) ||
      (s->bound_ip != 0 && !hosts_is_own(s->bound_ip)))
    return -ENETUNREACH;
  return hosts_is_loopback(s->bound_ip) && !hosts_is_own(to->ip) ? -EINVAL : 0;
}

int addresses_write(const struct thread *t, const struct sock *s, struct region to,
                    struct address a)
{
  const struct sockaddr_in inet = addresses_encode(a);
  const struct sockaddr_nl netlink = {.nl_family = AF_NETLINK, .nl_pid = (uint32_t)a.port};
  if (s->type == SOCK_IS_NETLINK)
    return region_write_address(t, to, &netlink, sizeof netlink);
  return region_write_address(t, to, &inet, sizeof inet);
}

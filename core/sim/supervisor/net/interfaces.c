#include "sim/supervisor/net/interfaces.h"

#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>

enum { PREFIX_BITS = 16, HARDWARE_BYTES = 6 };

struct interface {
  const char *name;
  int index;
  unsigned short flags, type;
  int mtu;
  uint32_t ip; /* in the byte order of the network */
  unsigned char hardware[HARDWARE_BYTES];
};

static struct interface interface_at(int index)
{
  const uint32_t ip = hosts_own_address();
  if (index == 1)
    return (struct interface){
      "lo", 1, IFF_UP | IFF_RUNNING | IFF_LOOPBACK, ARPHRD_LOOPBACK, 65536, htonl(INADDR_LOOPBACK),
      {}};
  return (struct interface){"eth0", 2,         IFF_UP | IFF_RUNNING,        ARPHRD_ETHER,
                            1500,   htonl(ip), {2, 0, 0, 0, 0, (uint8_t)ip}};
}

const char *interfaces_name(int index)
{
  return index >= 1 && index <= INTERFACES ? interface_at(index).name : "";
}

int interfaces_index_of(uint32_t ip)
{
  return hosts_is_loopback(ip) ? INTERFACE_LOOPBACK : INTERFACE_ETHERNET;
}

int interfaces_mtu_to(uint32_t ip)
{
  return hosts_is_own(ip) ? UINT16_MAX : interface_at(INTERFACE_ETHERNET).mtu;
}

/* --- netlink ------------------------------------------------------------ */

static void append(struct bytes *to, const void *data, size_t size)
{
  char *at = node_extend(to, NLMSG_ALIGN(size));
  memset(at, 0, NLMSG_ALIGN(size));
  memcpy(at, data, size);
}

static void append_attribute(struct bytes *to, unsigned short type, const void *data, size_t size)
{
  const struct rtattr head = {(unsigned short)RTA_LENGTH(size), type};
  append(to, &head, sizeof head);
  append(to, data, size);
}

static void append_link(struct bytes *to, struct interface i)
{
  const struct ifinfomsg link = {.ifi_type = i.type, .ifi_index = i.index, .ifi_flags = i.flags};
  append(to, &link, sizeof link);
  append_attribute(to, IFLA_IFNAME, i.name, strlen(i.name) + 1);
  append_attribute(to, IFLA_MTU, &i.mtu, sizeof i.mtu);
  append_attribute(to, IFLA_ADDRESS, i.hardware, sizeof i.hardware);
}

static void append_address(struct bytes *to, struct interface i)
{
  const struct ifaddrmsg address = {AF_INET, PREFIX_BITS, IFA_F_PERMANENT,
                                    i.index == 1 ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                    (unsigned)i.index};
  append(to, &address, sizeof address);
  append_attribute(to, IFA_ADDRESS, &i.ip, sizeof i.ip);
  append_attribute(to, IFA_LOCAL, &i.ip, sizeof i.ip);
  append_attribute(to, IFA_LABEL, i.name, strlen(i.name) + 1);
}

/* Queues a netlink message about an interface, or the final NLMSG_DONE. */
static void reply(struct sock *s, struct nlmsghdr head, unsigned short type, int index)
{
  static struct bytes message;
  message.length = 0;
  append(&message, &head, sizeof head);
  if (type == NLMSG_DONE)
    append(&message, &(int){}, sizeof(int));
  else if (type == RTM_NEWLINK)
    append_link(&message, interface_at(index));
  else
    append_address(&message, interface_at(index));
  head = (struct nlmsghdr){(uint32_t)message.length, type, NLM_F_MULTI, head.nlmsg_seq,
                           (uint32_t)s->port};
  memcpy(message.data, &head, sizeof head);
  segment_push(&s->queue, &(struct segment){.data = bytes_slice(&message)});
}

int interfaces_answer(struct sock *s, struct slice request)
{
  struct nlmsghdr head;
  if (request.length <= sizeof head)
    return -EINVAL;
  memcpy(&head, request.data, sizeof head);
  const bool is_links = head.nlmsg_type == RTM_GETLINK;
  const int family = (unsigned char)request.data[sizeof head];
  const bool is_addresses = head.nlmsg_type == RTM_GETADDR;
  if ((!is_links && !is_addresses && head.nlmsg_type != RTM_GETROUTE) ||
      !(head.nlmsg_flags & NLM_F_DUMP))
    return notes_refuse(EOPNOTSUPP, "sent a request of type %d to netlink", head.nlmsg_type);
  for (int index = 1; index <= INTERFACES && (is_links || (is_addresses && family != AF_INET6));
       index++)
    reply(s, head, is_links ? RTM_NEWLINK : RTM_NEWADDR, index);
  reply(s, head, NLMSG_DONE, 0);
  pair_set_readable(s);
  return 0;
}

/* --- ioctl -------------------------------------------------------------- */

static void set_address(struct ifreq *r, uint32_t ip)
{
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {ip}};
  memcpy(&r->ifr_addr, &address, sizeof address);
}

static long list_interfaces(const struct thread *t, long at)
{
  struct ifconf list;
  struct ifreq all[INTERFACES] = {};
  if (tracee_peek(t, at, &list, sizeof list) != 0)
    return -EFAULT;
  for (int i = 0; i < INTERFACES; i++) {
    (void)snprintf(all[i].ifr_name, IFNAMSIZ, "%s", interface_at(i + 1).name);
    set_address(&all[i], interface_at(i + 1).ip);
  }
  if (list.ifc_buf == nullptr || list.ifc_len > (int)sizeof all)
    list.ifc_len = sizeof all;
  list.ifc_len = list.ifc_len < 0 ? 0 : list.ifc_len - list.ifc_len % (int)sizeof *all;
  if (list.ifc_buf != nullptr && tracee_poke(t, (long)list.ifc_buf, all, (size_t)list.ifc_len) != 0)
    return -EFAULT;
  return tracee_poke(t, at, &list, sizeof list);
}

static int describe(struct ifreq *r, unsigned request, struct interface i)
{
  switch (request) {
  case SIOCGIFNAME:
    (void)snprintf(r->ifr_name, IFNAMSIZ, "%s", i.name);
    return 0;
  case SIOCGIFINDEX:
    r->ifr_ifindex = i.index;
    return 0;
  case SIOCGIFFLAGS:
    r->ifr_flags = (short)i.flags;
    return 0;
  case SIOCGIFMTU:
    r->ifr_mtu = i.mtu;
    return 0;
  case SIOCGIFADDR:
    set_address(r, i.ip);
    return 0;
  case SIOCGIFNETMASK:
    set_address(r, htonl(UINT32_MAX << (32 - PREFIX_BITS)));
    return 0;
  case SIOCGIFBRDADDR:
    set_address(r, 0);
    return 0;
  case SIOCGIFHWADDR:
    r->ifr_hwaddr = (struct sockaddr){.sa_family = i.type};
    memcpy(r->ifr_hwaddr.sa_data, i.hardware, sizeof i.hardware);
    return 0;
  case SIOCETHTOOL: /* as for a driver without it */
    return -EOPNOTSUPP;
  default:
    return notes_refuse(EPERM, "called ioctl for the request %#x about the network", request);
  }
}

long interfaces_ioctl(const struct thread *t, unsigned request, long at)
{
  struct ifreq r;
  if (request == SIOCGIFCONF)
    return list_interfaces(t, at);
  if (tracee_peek(t, at, &r, sizeof r) != 0)
    return -EFAULT;
  for (int index = 1; index <= INTERFACES; index++) {
    const struct interface i = interface_at(index);
    if (request == SIOCGIFNAME ? r.ifr_ifindex != index
                               : strncmp(r.ifr_name, i.name, IFNAMSIZ) != 0)
      continue;
    const int error = describe(&r, request, i);
    return error != 0 ? error : tracee_poke(t, at, &r, sizeof r);
  }
  return -ENODEV;
}

long call_uname(struct thread *t)
{
  struct utsname names;
  (void)uname(&names);
  memset(names.nodename, 0, sizeof names.nodename);
  (void)snprintf(names.nodename, sizeof names.nodename, "%s", hosts_name_of(hosts_own_address()));
  return tracee_poke(t, t->args[0], &names, sizeof names);
}

#include "sim/supervisor/net/option_calls.h"

#include "sim/supervisor/net/addresses.h"
#include "sim/supervisor/net/datagrams.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/status.h"
#include "sim/supervisor/net/tcp.h"
#include "sim/supervisor/scheduler/shortcuts.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

#define KEY(level, name) ((int64_t)(level) * (INT64_C(1) << 32) + (uint32_t)(name))

enum { NAME_BYTES = 16 }; /* of an interface, or of a congestion control */

static bool has_level(const struct sock *s, int level)
{
  if (level == SOL_SOCKET || s->type == SOCK_IS_NETLINK)
    return level == SOL_SOCKET;
  return level == SOL_IP || level == (s->type == SOCK_IS_TCP ? SOL_TCP : SOL_UDP);
}

static int decline(const struct option_request *r)
{
  return notes_decline(ENOPROTOOPT, "protocol not available",
                       "used the socket option %d of level %d", r->name, r->level);
}

/* --- setting ------------------------------------------------------------ */

static int read_whole(const struct thread *t, struct region from, void *to, size_t size)
{
  const int result = region_read(t, from, to, size, size);
  return result < 0 ? result : 0;
}

/* The options of IP also take a single byte. */
static int read_number(const struct thread *t, const struct option_request *r, int *number)
{
  unsigned char byte = 0;
  if (r->level != SOL_IP || r->value.size >= (int)sizeof *number)
    return read_whole(t, r->value, number, sizeof *number);
  const int error = read_whole(t, r->value, &byte, sizeof byte);
  *number = byte;
  return error;
}

/* Sets a time-out. It is set on the pair too, since that is where a call waits. */
static int set_timeout(const struct thread *t, const struct option_request *r, int copy,
                       struct timeval *kept)
{
  struct timeval limit;
  const int error = read_whole(t, r->value, &limit, sizeof limit);
  if (error != 0)
    return error;
  if (setsockopt(copy, SOL_SOCKET, r->name, &limit, sizeof limit) != 0)
    return -errno;
  *kept = limit;
  return 0;
}

static int set_linger(const struct thread *t, struct region value, struct sock *s)
{
  struct linger given;
  const int error = read_whole(t, value, &given, sizeof given);
  if (error != 0)
    return error;
  s->options.linger.l_onoff = given.l_onoff != 0;
  if (given.l_onoff != 0)
    s->options.linger.l_linger = given.l_linger < 0 ? INT_MAX : given.l_linger;
  return 0;
}

static int set_interface(const struct thread *t, struct region value, struct sock *s)
{
  char name[NAME_BYTES] = {};
  const int size = region_read(t, value, name, 0, sizeof name - 1);
  if (size < 0)
    return size;
  for (int index = 0; index <= INTERFACES; index++)
    if (strcmp(name, interfaces_name(index)) == 0)
      return options_store(s, &option_rows[OPTION_INTERFACE], index);
  return -ENODEV;
}

static int set_congestion(const struct thread *t, struct region value, struct sock *s)
{
  char name[NAME_BYTES] = {};
  const int size = region_read(t, value, name, 1, sizeof name - 1);
  if (size < 0)
    return size;
  if (strcmp(name, "reno") != 0 && strcmp(name, "cubic") != 0)
    return -ENOENT;
  s->options.is_reno = strcmp(name, "reno") == 0;
  return 0;
}

static int force_buffer(const struct thread *t, const struct option_request *r, struct sock *s,
                        enum option option)
{
  int bytes;
  const int error = read_number(t, r, &bytes);
  if (error == 0)
    options_force_buffer(s, option, bytes);
  return error;
}

static void take_effect(struct sock *s, int copy, const struct option_row *row)
{
  tcp_keep_alive(s);
  if (row->rule == RULE_BUFFER || row == &option_rows[OPTION_LOW_WATER])
    pair_resize(s, copy);
  if (row == &option_rows[OPTION_CORK] && !options_read(s, row))
    datagrams_flush(s);
  if (row == &option_rows[OPTION_LOW_WATER] && s->state == SOCK_OPEN) {
    shortcuts_forget_reads();
    inflow_apply_low_water(s, copy);
  }
}

static int set_number(const struct thread *t, const struct option_request *r, struct sock *s,
                      int copy)
{
  const struct option_row *row = options_find(r->level, r->name);
  int number = 0, error = 0;
  if (row == nullptr)
    return decline(r);
  if (row->rule != RULE_REFUSED && row->rule != RULE_FAILS)
    error = read_number(t, r, &number);
  if (error == 0)
    error = options_store(s, row, number);
  if (error == 0)
    take_effect(s, copy, row);
  return error;
}

int option_calls_set(const struct thread *t, const struct option_request *r, struct sock *s,
                     int copy)
{
  if (!has_level(s, r->level))
    return -ENOPROTOOPT;
  switch (KEY(r->level, r->name)) {
  case KEY(SOL_SOCKET, SO_RCVTIMEO):
  case KEY(SOL_SOCKET, SO_RCVTIMEO_NEW):
    return set_timeout(t, r, copy, &s->options.receive_timeout);
  case KEY(SOL_SOCKET, SO_SNDTIMEO):
  case KEY(SOL_SOCKET, SO_SNDTIMEO_NEW):
    return set_timeout(t, r, copy, &s->options.send_timeout);
  case KEY(SOL_SOCKET, SO_LINGER):
    return set_linger(t, r->value, s);
  case KEY(SOL_SOCKET, SO_BINDTODEVICE):
    return set_interface(t, r->value, s);
  case KEY(SOL_SOCKET, SO_RCVBUFFORCE):
    return force_buffer(t, r, s, OPTION_RECEIVE_BUFFER);
  case KEY(SOL_SOCKET, SO_SNDBUFFORCE):
    return force_buffer(t, r, s, OPTION_SEND_BUFFER);
  case KEY(SOL_TCP, TCP_CONGESTION):
    return set_congestion(t, r->value, s);
  case KEY(SOL_IP, IP_OPTIONS):
    return r->value.size == 0 ? 0 : set_number(t, r, s, copy);
  default:
    return set_number(t, r, s, copy);
  }
}

/* --- getting ------------------------------------------------------------ */

static int report_number(const struct thread *t, struct region to, int number)
{
  return region_write(t, to, &number, sizeof number);
}

static int report_stored(const struct thread *t, const struct option_request *r,
                         const struct sock *s)
{
  const struct option_row *row = options_find(r->level, r->name);
  if (row == nullptr)
    return decline(r);
  if (row->rule == RULE_REFUSED)
    return notes_refuse(ENOPROTOOPT, "called getsockopt for %s", row->text);
  return row->rule == RULE_FAILS ? -row->preset : report_number(t, r->value, options_read(s, row));
}

static int report_memory(const struct thread *t, struct region to, const struct sock *s, int copy)
{
  const int figures[SK_MEMINFO_VARS] = {
    [SK_MEMINFO_RMEM_ALLOC] = s->type == SOCK_IS_TCP ? inflow_unread(s, copy) : (int)s->queue.bytes,
    [SK_MEMINFO_RCVBUF] = options_value(s, OPTION_RECEIVE_BUFFER),
    [SK_MEMINFO_SNDBUF] = options_value(s, OPTION_SEND_BUFFER),
    [SK_MEMINFO_WMEM_QUEUED] = (int)s->out.bytes.length,
    [SK_MEMINFO_DROPS] = s->drops};
  return region_write(t, to, figures, sizeof figures);
}

static int report_slice(const struct thread *t, struct region to, struct slice value)
{
  return region_write(t, to, value.data, value.length);
}

static int report_name(const struct thread *t, struct region to, const char *name)
{
  return region_write(t, to, name, name[0] != '\0' ? strlen(name) + 1 : 0);
}

int option_calls_get(const struct thread *t, const struct option_request *r, struct sock *s,
                     int copy)
{
  static const int protocols[] = {IPPROTO_TCP, IPPROTO_UDP, NETLINK_ROUTE};
  static const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_RAW};
  static const char congestions[2][NAME_BYTES] = {"cubic", "reno"};
  static const struct ucred nobody = {0, (uid_t)-1, (gid_t)-1};
  const struct address peer = {s->peer_ip, s->peer_port};
  const struct region to = r->value;
  if (!has_level(s, r->level))
    return -EOPNOTSUPP;
  switch (KEY(r->level, r->name)) {
  case KEY(SOL_SOCKET, SO_ERROR):
    return report_number(t, to, pair_take_error(s, copy));
  case KEY(SOL_SOCKET, SO_TYPE):
    return report_number(t, to, types[s->type]);
  case KEY(SOL_SOCKET, SO_DOMAIN):
    return report_number(t, to, s->type == SOCK_IS_NETLINK ? AF_NETLINK : AF_INET);
  case KEY(SOL_SOCKET, SO_PROTOCOL):
    return report_number(t, to, protocols[s->type]);
  case KEY(SOL_SOCKET, SO_ACCEPTCONN):
    return report_number(t, to, s->state == SOCK_LISTENING);
  case KEY(SOL_SOCKET, SO_RCVTIMEO):
  case KEY(SOL_SOCKET, SO_RCVTIMEO_NEW):
    return region_write(t, to, &s->options.receive_timeout, sizeof(struct timeval));
  case KEY(SOL_SOCKET, SO_SNDTIMEO):
  case KEY(SOL_SOCKET, SO_SNDTIMEO_NEW):
    return region_write(t, to, &s->options.send_timeout, sizeof(struct timeval));
  case KEY(SOL_SOCKET, SO_LINGER):
    return region_write(t, to, &s->options.linger, sizeof s->options.linger);
  case KEY(SOL_SOCKET, SO_BINDTODEVICE):
    return report_name(t, to, interfaces_name(options_value(s, OPTION_INTERFACE)));
  case KEY(SOL_SOCKET, SO_PEERCRED):
    return region_write(t, to, &nobody, sizeof nobody);
  case KEY(SOL_SOCKET, SO_PEERNAME):
    return peer.port != 0 ? addresses_write(t, s, to, peer) : -ENOTCONN;
  case KEY(SOL_SOCKET, SO_COOKIE):
    return region_write(t, to, &s->id, sizeof s->id);
  case KEY(SOL_SOCKET, SO_MEMINFO):
    return report_memory(t, to, s, copy);
  case KEY(SOL_IP, IP_MTU):
    return peer.ip != 0 ? report_number(t, to, interfaces_mtu_to(peer.ip)) : -ENOTCONN;
  case KEY(SOL_TCP, TCP_MAXSEG):
    return report_number(t, to, status_segment_bytes(s));
  case KEY(SOL_TCP, TCP_INFO):
    return report_slice(t, to, status_tcp_info(s));
  case KEY(SOL_TCP, TCP_CONGESTION):
    return region_write(t, to, congestions[s->options.is_reno], NAME_BYTES);
  case KEY(SOL_SOCKET, SO_GET_FILTER):
  case KEY(SOL_IP, IP_OPTIONS):
  case KEY(SOL_TCP, TCP_CC_INFO):
  case KEY(SOL_TCP, TCP_ULP):
    return report_slice(t, to, SLICE(""));
  default:
    return report_stored(t, r, s);
  }
}

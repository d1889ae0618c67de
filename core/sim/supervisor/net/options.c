#include "sim/supervisor/net/options.h"

#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <limits.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/socket.h>

enum { MAX_BUFFER_BYTES = 212992 };

#define SOCKET(name) #name, SOL_SOCKET, name
#define IP(name) #name, SOL_IP, name
#define TCP(name) #name, SOL_TCP, name
#define UDP(name) #name, SOL_UDP, name

#define FLAG .rule = RULE_FLAG
#define FLAG_ON .rule = RULE_FLAG, .preset = 1
#define NUMBER(preset, min, max) RULE_NUMBER, preset, min, max
#define CLAMPED(preset, min, max) RULE_CLAMPED, preset, min, max
#define HOPS(preset, min) RULE_HOPS, preset, min, 255
#define BUFFER(min) RULE_BUFFER, MAX_BUFFER_BYTES, min, MAX_BUFFER_BYTES
#define CONSTANT(value) .rule = RULE_CONSTANT, .preset = (value)
#define ONLY(value) .rule = RULE_PRESET, .preset = (value)
#define REFUSED .rule = RULE_REFUSED
#define FAILS(error) .rule = RULE_FAILS, .preset = (error)

/* A row has a number where older C libraries lack the name. */
const struct option_row option_rows[] = {
  [OPTION_REUSE_ADDRESS] = {SOCKET(SO_REUSEADDR), FLAG},
  [OPTION_REUSE_PORT] = {SOCKET(SO_REUSEPORT), FLAG},
  [OPTION_KEEP_ALIVE] = {SOCKET(SO_KEEPALIVE), FLAG},
  [OPTION_SEND_BUFFER] = {SOCKET(SO_SNDBUF), BUFFER(4608)},
  [OPTION_RECEIVE_BUFFER] = {SOCKET(SO_RCVBUF), BUFFER(2304)},
  [OPTION_LOW_WATER] = {SOCKET(SO_RCVLOWAT), CLAMPED(1, 1, 64 << 10)},
  [OPTION_INTERFACE] = {SOCKET(SO_BINDTOIFINDEX), NUMBER(0, 0, INT_MAX)},
  [OPTION_REPORTS_TIME_US] = {SOCKET(SO_TIMESTAMP), FLAG},
  [OPTION_REPORTS_TIME_NS] = {SOCKET(SO_TIMESTAMPNS), FLAG},
  [OPTION_REPORTS_DROPS] = {SOCKET(SO_RXQ_OVFL), FLAG},
  [OPTION_ZERO_COPY] = {SOCKET(SO_ZEROCOPY), NUMBER(0, 0, 1)},
  [OPTION_TOS] = {IP(IP_TOS), .rule = RULE_BYTE},
  [OPTION_TTL] = {IP(IP_TTL), HOPS(OPTIONS_USUAL_TTL, 1)},
  [OPTION_MTU_DISCOVER] = {IP(IP_MTU_DISCOVER), NUMBER(IP_PMTUDISC_WANT, 0, IP_PMTUDISC_OMIT)},
  [OPTION_FREE_BIND] = {IP(IP_FREEBIND), FLAG},
  [OPTION_BINDS_NO_PORT] = {IP(IP_BIND_ADDRESS_NO_PORT), FLAG},
  [OPTION_REPORTS_ERRORS] = {IP(IP_RECVERR), FLAG},
  [OPTION_REPORTS_INTERFACE] = {IP(IP_PKTINFO), FLAG},
  [OPTION_REPORTS_TTL] = {IP(IP_RECVTTL), FLAG},
  [OPTION_REPORTS_TOS] = {IP(IP_RECVTOS), FLAG},
  [OPTION_REPORTS_DESTINATION] = {IP(IP_RECVORIGDSTADDR), FLAG},
  [OPTION_KEEP_IDLE_S] = {TCP(TCP_KEEPIDLE), NUMBER(7200, 1, 32767)},
  [OPTION_KEEP_INTERVAL_S] = {TCP(TCP_KEEPINTVL), NUMBER(75, 1, 32767)},
  [OPTION_KEEP_COUNT] = {TCP(TCP_KEEPCNT), NUMBER(9, 1, 127)},
  [OPTION_USER_TIMEOUT_MS] = {TCP(TCP_USER_TIMEOUT), NUMBER(0, 0, INT_MAX)},
  [OPTION_SYN_RETRIES] = {TCP(TCP_SYNCNT), NUMBER(6, 1, 127)},
  [OPTION_ORPHAN_S] = {TCP(TCP_LINGER2), CLAMPED(60, -1, 120)},
  [OPTION_DEFER_ACCEPT_S] = {TCP(TCP_DEFER_ACCEPT), .rule = RULE_BACK_OFF},
  [OPTION_MAX_SEGMENT] = {TCP(TCP_MAXSEG), NUMBER(0, 0, 32767)},
  [OPTION_REPORTS_UNREAD] = {TCP(TCP_INQ), NUMBER(0, 0, 1)},
  [OPTION_CORK] = {UDP(UDP_CORK), FLAG},
  [OPTION_DATAGRAM_BYTES] = {UDP(UDP_SEGMENT), NUMBER(0, 0, 65535)},

  /* These tune what we do not simulate, so they are only remembered. */
  {SOCKET(SO_DEBUG), FLAG},
  {SOCKET(SO_DONTROUTE), FLAG},
  {SOCKET(SO_BROADCAST), FLAG},
  {SOCKET(SO_OOBINLINE), FLAG},
  {SOCKET(SO_NO_CHECK), FLAG},
  {SOCKET(SO_PASSCRED), FLAG},
  {SOCKET(SO_PASSSEC), FLAG},
  {SOCKET(SO_WIFI_STATUS), FLAG},
  {SOCKET(SO_NOFCS), FLAG},
  {SOCKET(SO_LOCK_FILTER), FLAG},
  {"SO_PREFER_BUSY_POLL", SOL_SOCKET, 69, FLAG},
  {SOCKET(SO_BSDCOMPAT), CLAMPED(0, 0, 0)},
  {SOCKET(SO_CNX_ADVICE), CLAMPED(0, 0, 0)},
  {SOCKET(SO_PRIORITY), NUMBER(0, INT_MIN, INT_MAX)},
  {SOCKET(SO_MARK), NUMBER(0, INT_MIN, INT_MAX)},
  {SOCKET(SO_BUSY_POLL), NUMBER(0, 0, INT_MAX)},
  {"SO_BUSY_POLL_BUDGET", SOL_SOCKET, 70, NUMBER(0, 0, INT_MAX)},
  {SOCKET(SO_INCOMING_CPU), NUMBER(-1, INT_MIN, INT_MAX)},
  {"SO_BUF_LOCK", SOL_SOCKET, 72, NUMBER(0, 0, 3)},
  {"SO_TXREHASH", SOL_SOCKET, 74, NUMBER(1, -1, 1)},
  {IP(IP_RECVOPTS), FLAG},
  {IP(IP_RETOPTS), FLAG},
  {IP(IP_PASSSEC), FLAG},
  {IP(IP_CHECKSUM), FLAG},
  {IP(IP_RECVFRAGSIZE), FLAG},
  {"IP_RECVERR_RFC4884", SOL_IP, 26, FLAG},
  {IP(IP_MULTICAST_ALL), FLAG_ON},
  {IP(IP_MULTICAST_LOOP), FLAG_ON},
  {IP(IP_MULTICAST_TTL), HOPS(1, 0)},
  {IP(IP_MULTICAST_IF), NUMBER(0, INT_MIN, INT_MAX)},
  {TCP(TCP_NODELAY), FLAG},
  {TCP(TCP_CORK), FLAG},
  {TCP(TCP_QUICKACK), FLAG_ON},
  {TCP(TCP_WINDOW_CLAMP), NUMBER(0, 0, INT_MAX)},
  {TCP(TCP_FASTOPEN), NUMBER(0, 0, INT_MAX)},
  {TCP(TCP_NOTSENT_LOWAT), NUMBER(0, 0, INT_MAX)},
  {TCP(TCP_FASTOPEN_CONNECT), NUMBER(0, 0, 1)},
  {TCP(TCP_FASTOPEN_NO_COOKIE), NUMBER(0, 0, 1)},
  {TCP(TCP_THIN_LINEAR_TIMEOUTS), NUMBER(0, 0, 1)},
  {TCP(TCP_THIN_DUPACK), CLAMPED(0, 0, 0)},
  {UDP(UDP_NO_CHECK6_TX), FLAG},
  {UDP(UDP_NO_CHECK6_RX), FLAG},
  {UDP(UDP_GRO), FLAG},

  {SOCKET(SO_SNDLOWAT), CONSTANT(1)},
  {SOCKET(SO_INCOMING_NAPI_ID), CONSTANT(0)},
  {IP(IP_HDRINCL), CONSTANT(0)},
  {IP(IP_NODEFRAG), CONSTANT(0)},

  {SOCKET(SO_PEEK_OFF), ONLY(-1)},
  {SOCKET(SO_MAX_PACING_RATE), ONLY(-1)},
  {SOCKET(SO_SELECT_ERR_QUEUE), ONLY(0)},
  {SOCKET(SO_TIMESTAMPING), ONLY(0)},
  {SOCKET(SO_TIMESTAMP_NEW), ONLY(0)},
  {SOCKET(SO_TIMESTAMPNS_NEW), ONLY(0)},
  {SOCKET(SO_TIMESTAMPING_NEW), ONLY(0)},
  {"SO_RCVMARK", SOL_SOCKET, 75, ONLY(0)},
  {IP(IP_TRANSPARENT), ONLY(0)},
  {IP(IP_MINTTL), ONLY(0)},
  {IP(IP_UNICAST_IF), ONLY(0)},
  {TCP(TCP_REPAIR), ONLY(0)},
  {TCP(TCP_SAVE_SYN), ONLY(0)},
  {TCP(TCP_TX_DELAY), ONLY(0)},
  {UDP(UDP_ENCAP), ONLY(0)},
  {SOCKET(SO_ATTACH_FILTER), REFUSED},
  {SOCKET(SO_ATTACH_BPF), REFUSED},
  {SOCKET(SO_ATTACH_REUSEPORT_CBPF), REFUSED},
  {SOCKET(SO_ATTACH_REUSEPORT_EBPF), REFUSED},
  {SOCKET(SO_BPF_EXTENSIONS), REFUSED},
  {SOCKET(SO_TXTIME), REFUSED},
  {IP(IP_OPTIONS), REFUSED},
  {IP(IP_PKTOPTIONS), REFUSED},
  {IP(IP_ADD_MEMBERSHIP), REFUSED},
  {IP(IP_DROP_MEMBERSHIP), REFUSED},
  {IP(IP_ADD_SOURCE_MEMBERSHIP), REFUSED},
  {IP(IP_DROP_SOURCE_MEMBERSHIP), REFUSED},
  {IP(IP_BLOCK_SOURCE), REFUSED},
  {IP(IP_UNBLOCK_SOURCE), REFUSED},
  {IP(IP_MSFILTER), REFUSED},
  {IP(MCAST_JOIN_GROUP), REFUSED},
  {IP(MCAST_LEAVE_GROUP), REFUSED},
  {IP(MCAST_JOIN_SOURCE_GROUP), REFUSED},
  {IP(MCAST_LEAVE_SOURCE_GROUP), REFUSED},
  {IP(MCAST_BLOCK_SOURCE), REFUSED},
  {IP(MCAST_UNBLOCK_SOURCE), REFUSED},
  {IP(MCAST_MSFILTER), REFUSED},
  {TCP(TCP_SAVED_SYN), REFUSED},
  {TCP(TCP_TIMESTAMP), REFUSED},
  {TCP(TCP_FASTOPEN_KEY), REFUSED},
  {TCP(TCP_ZEROCOPY_RECEIVE), REFUSED},

  {SOCKET(SO_DETACH_FILTER), FAILS(ENOENT)},
  {SOCKET(SO_DETACH_REUSEPORT_BPF), FAILS(ENOENT)},
  {TCP(TCP_ULP), FAILS(ENOENT)},
  {SOCKET(SO_PEERSEC), FAILS(ENOPROTOOPT)},
  {"SO_NETNS_COOKIE", SOL_SOCKET, 71, FAILS(ENOPROTOOPT)},
  {TCP(TCP_MD5SIG), FAILS(ENOPROTOOPT)},
  {TCP(TCP_MD5SIG_EXT), FAILS(ENOPROTOOPT)},
  {SOCKET(SO_PEERGROUPS), FAILS(ENODATA)},
  {"SO_RESERVE_MEM", SOL_SOCKET, 73, FAILS(EOPNOTSUPP)},
  {IP(IP_ROUTER_ALERT), FAILS(EINVAL)},
  {TCP(TCP_QUEUE_SEQ), FAILS(EINVAL)},
  {TCP(TCP_REPAIR_OPTIONS), FAILS(EINVAL)},
  {IP(IP_IPSEC_POLICY), FAILS(EPERM)},
  {IP(IP_XFRM_POLICY), FAILS(EPERM)},
  {TCP(TCP_REPAIR_QUEUE), FAILS(EPERM)},
  {TCP(TCP_REPAIR_WINDOW), FAILS(EPERM)},
  {.text = nullptr},
};

static_assert(COUNT(option_rows) <= SOCK_OPTIONS, "a socket has room for all options");

const struct option_row *options_find(int level, int name)
{
  for (const struct option_row *row = option_rows; row->text != nullptr; row++)
    if (row->level == level && row->name == name)
      return row;
  return nullptr;
}

int options_read(const struct sock *s, const struct option_row *row)
{
  const ptrdiff_t place = row - option_rows;
  return s->options.is_given[place] ? s->options.values[place] : row->preset;
}

int options_value(const struct sock *s, enum option option)
{
  return options_read(s, &option_rows[option]);
}

static int put(struct sock *s, const struct option_row *row, int value)
{
  s->options.is_given[row - option_rows] = 1;
  s->options.values[row - option_rows] = value;
  return 0;
}

static int clamp(int value, int min, int max)
{
  if (value < min)
    return min;
  return value > max ? max : value;
}

/* With a window below MIN_WINDOW, the sender would have to wait for delayed acknowledgements. */
int options_window(const struct sock *s, enum option buffer)
{
  enum { MIN_WINDOW = 32 << 10 };
  if (!s->options.is_given[buffer])
    return OPTIONS_MAX_WINDOW;
  const int min = clamp(2 * options_value(s, OPTION_LOW_WATER), MIN_WINDOW, OPTIONS_MAX_WINDOW);
  return clamp(options_value(s, buffer), min, OPTIONS_MAX_WINDOW);
}

static int round_to_retransmission(int seconds)
{
  enum { MAX_TIMEOUT_S = 120, MAX_RETRIES = 255 };
  int total = 0;
  for (int retries = 0; total < seconds && retries < MAX_RETRIES; retries++)
    total += clamp(total + 1, 1, MAX_TIMEOUT_S);
  return total;
}

void options_force_buffer(struct sock *s, enum option option, int bytes)
{
  const struct option_row *row = &option_rows[option];
  (void)put(s, row, 2 * clamp(bytes, row->min / 2, INT_MAX / 2));
}

int options_store(struct sock *s, const struct option_row *row, int value)
{
  if (row->rule == RULE_HOPS && value == -1)
    value = row->preset;
  switch (row->rule) {
  case RULE_FLAG:
    return put(s, row, value != 0);
  case RULE_NUMBER:
  case RULE_HOPS:
    return value < row->min || value > row->max ? -EINVAL : put(s, row, value);
  case RULE_CLAMPED:
    return put(s, row, value == 0 ? row->preset : clamp(value, row->min, row->max));
  case RULE_BYTE:
    return put(s, row, value & UCHAR_MAX);
  case RULE_BUFFER:
    return put(s, row, 2 * clamp(value < 0 ? row->max : value, row->min / 2, row->max));
  case RULE_BACK_OFF:
    return put(s, row, round_to_retransmission(value));
  case RULE_CONSTANT:
    return -ENOPROTOOPT;
  case RULE_FAILS:
    return -row->preset;
  default:
    if (row->rule == RULE_PRESET && value == row->preset)
      return 0;
    return notes_refuse(ENOPROTOOPT, "called setsockopt for %s", row->text);
  }
}

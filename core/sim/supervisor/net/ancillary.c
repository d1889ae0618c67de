#include "sim/supervisor/net/ancillary.h"

#include "sim/supervisor/net/addresses.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/requests/message.h"
#include "sim/supervisor/tracee/notes.h"

#include <errno.h>
#include <linux/errqueue.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

/* --- sending ------------------------------------------------------------ */

static int apply_source(const struct control_item *item, struct segment *g)
{
  struct in_pktinfo info;
  if (item->size != sizeof info)
    return -EINVAL;
  memcpy(&info, item->data, sizeof info);
  const uint32_t source = ntohl(info.ipi_spec_dst.s_addr);
  if (info.ipi_ifindex < 0 || info.ipi_ifindex > INTERFACES)
    return -ENODEV;
  if (source == 0)
    return 0;
  if (!hosts_is_own(source))
    return -ENETUNREACH;
  g->src_ip = source;
  return hosts_is_loopback(source) && !hosts_is_own(g->dest_ip) ? -EINVAL : 0;
}

static int apply_byte(const struct control_item *item, int min, int64_t *field)
{
  int value = -1;
  if (item->size == sizeof value)
    memcpy(&value, item->data, sizeof value);
  else if (item->size == 1 && item->type == IP_TOS)
    value = (unsigned char)item->data[0];
  *field = value;
  return value < min || value > UCHAR_MAX ? -EINVAL : 0;
}

static int apply_split(const struct control_item *item, size_t *split_bytes)
{
  uint16_t bytes;
  if (item->size != sizeof bytes)
    return -EINVAL;
  memcpy(&bytes, item->data, sizeof bytes);
  *split_bytes = bytes;
  return 0;
}

/* Linux ignores the control messages of other protocols, and those that only Unix sockets can
 * pass. */
static bool is_ignored(const struct control_item *item)
{
  if (item->level == SOL_SOCKET)
    return item->type == SCM_RIGHTS || item->type == SCM_CREDENTIALS || item->type == SO_MARK;
  return item->level != SOL_IP && item->level != SOL_UDP;
}

static int apply(const struct control_item *item, struct segment *g, size_t *split_bytes)
{
  if (item->level == SOL_IP && item->type == IP_PKTINFO)
    return apply_source(item, g);
  if (item->level == SOL_IP && item->type == IP_TOS)
    return apply_byte(item, 0, &g->tos);
  if (item->level == SOL_IP && item->type == IP_TTL)
    return apply_byte(item, 1, &g->ttl);
  if (item->level == SOL_UDP && item->type == UDP_SEGMENT)
    return apply_split(item, split_bytes);
  if (is_ignored(item))
    return 0;
  const struct option_row *row = options_find(item->level, item->type);
  return row != nullptr ? notes_refuse(EINVAL, "sent the control message %s", row->text) : -EINVAL;
}

int ancillary_apply(const struct thread *t, const struct transfer *x, struct segment *g,
                    size_t *split_bytes)
{
  struct control c;
  struct control_item item;
  size_t offset = 0;
  int result = message_read_control(t, x->control, &c);
  while (result == 0 && (result = message_next_control(&c, &offset, &item)) == 1)
    result = apply(&item, g, split_bytes);
  return result;
}

/* --- receiving ---------------------------------------------------------- */

static void add_time(struct control *c, const struct sock *s, int64_t ns)
{
  const struct timespec exact = {ns / SECOND, ns % SECOND};
  const struct timeval rough = {exact.tv_sec, exact.tv_nsec / US};
  if (options_value(s, OPTION_REPORTS_TIME_NS))
    message_add_control(c, SOL_SOCKET, SCM_TIMESTAMPNS, &exact, sizeof exact);
  else if (options_value(s, OPTION_REPORTS_TIME_US))
    message_add_control(c, SOL_SOCKET, SCM_TIMESTAMP, &rough, sizeof rough);
}

static void add_refusal(struct control *c, const struct segment *g)
{
  const struct {
    struct sock_extended_err error;
    struct sockaddr_in sender;
  } refusal = {{.ee_errno = ECONNREFUSED,
                .ee_origin = SO_EE_ORIGIN_ICMP,
                .ee_type = ICMP_DEST_UNREACH,
                .ee_code = ICMP_PORT_UNREACH},
               addresses_encode((struct address){g->src_ip, 0})};
  message_add_control(c, SOL_IP, IP_RECVERR, &refusal, sizeof refusal);
}

int ancillary_report_datagram(const struct thread *t, const struct transfer *x,
                              const struct sock *s, const struct queued_segment *q, int flags)
{
  const struct segment *g = &q->segment;
  const struct sockaddr_in to = addresses_encode((struct address){g->dest_ip, (int)g->port});
  const struct in_pktinfo info = {interfaces_index_of(g->dest_ip), to.sin_addr, to.sin_addr};
  const int ttl = g->ttl != 0 ? (int)g->ttl : OPTIONS_USUAL_TTL;
  const unsigned char tos = (unsigned char)g->tos;
  struct control c = {};
  add_time(&c, s, q->arrived_at);
  if (options_value(s, OPTION_REPORTS_DROPS) && s->drops > 0)
    message_add_control(&c, SOL_SOCKET, SO_RXQ_OVFL, &s->drops, sizeof s->drops);
  if (options_value(s, OPTION_REPORTS_INTERFACE))
    message_add_control(&c, SOL_IP, IP_PKTINFO, &info, sizeof info);
  if (options_value(s, OPTION_REPORTS_TTL))
    message_add_control(&c, SOL_IP, IP_TTL, &ttl, sizeof ttl);
  if (options_value(s, OPTION_REPORTS_TOS))
    message_add_control(&c, SOL_IP, IP_TOS, &tos, sizeof tos);
  if (options_value(s, OPTION_REPORTS_DESTINATION))
    message_add_control(&c, SOL_IP, IP_ORIGDSTADDR, &to, sizeof to);
  if (g->kind == SEGMENT_REFUSED)
    add_refusal(&c, g);
  return message_write_control(t, x, &c, flags);
}

int ancillary_report_stream(const struct thread *t, const struct transfer *x, const struct sock *s,
                            int unread)
{
  struct control c = {};
  if (unread == 0 && s->in.has_fin) /* so that the program reads on, and finds the end */
    unread = 1;
  add_time(&c, s, s->heard_at + node.clock->wall_offset);
  if (options_value(s, OPTION_REPORTS_UNREAD))
    message_add_control(&c, SOL_TCP, TCP_CM_INQ, &unread, sizeof unread);
  return message_write_control(t, x, &c, 0);
}

#include "sim/supervisor/net/status.h"

#include "sim/supervisor/files/inodes.h"
#include "sim/supervisor/net/inflow.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"
#include "sim/supervisor/net/outflow.h"
#include "sim/supervisor/net/pair.h"

#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <unistd.h>

/* Linux's numbers for the states of TCP. */
enum state {
  ESTABLISHED = 1,
  SYN_SENT,
  SYN_RECV,
  FIN_WAIT1,
  FIN_WAIT2,
  CLOSE = 7,
  CLOSE_WAIT,
  LAST_ACK,
  LISTEN
};

static enum state state_of(const struct sock *s)
{
  static const enum state states[] = {[SOCK_FRESH] = CLOSE,
                                      [SOCK_LISTENING] = LISTEN,
                                      [SOCK_CONNECTING] = SYN_SENT,
                                      [SOCK_HALF_OPEN] = SYN_RECV,
                                      [SOCK_DEAD] = CLOSE};
  if (s->type == SOCK_IS_UDP)
    return s->peer_ip != 0 ? ESTABLISHED : CLOSE;
  if (s->state != SOCK_OPEN)
    return states[s->state];
  if (!s->out.has_ended)
    return s->in.has_fin ? CLOSE_WAIT : ESTABLISHED;
  if (s->in.has_fin)
    return s->out.is_fin_acked ? CLOSE : LAST_ACK;
  return s->out.is_fin_acked ? FIN_WAIT2 : FIN_WAIT1;
}

static unsigned count_waiting(const struct sock *listener)
{
  unsigned count = 0;
  for (int i = 0; i < sock_active.count; i++)
    count += sock_active.items[i]->listener == listener && sock_active.items[i]->ticket != 0;
  return count;
}

int status_segment_bytes(const struct sock *s)
{
  enum { HEADER_BYTES = 52 };
  const int given = options_value(s, OPTION_MAX_SEGMENT);
  if (s->state != SOCK_OPEN)
    return given != 0 ? given : (int)TCP_MSS_DEFAULT;
  const int room = interfaces_mtu_to(s->peer_ip) - HEADER_BYTES;
  return given != 0 && given < room ? given : room;
}

static void describe_connection(const struct sock *s, struct tcp_info *info)
{
  const struct outflow *o = &s->out;
  const uint32_t in_flight = (uint32_t)(o->sent - o->acked), segment = info->tcpi_snd_mss;
  info->tcpi_unacked = (in_flight + segment - 1) / segment;
  info->tcpi_rcv_mss = info->tcpi_advmss = segment;
  info->tcpi_pmtu = (uint32_t)interfaces_mtu_to(s->peer_ip);
  info->tcpi_last_data_recv = (uint32_t)((node.clock->now - s->heard_at) / MS);
  info->tcpi_last_ack_recv = info->tcpi_last_data_recv;
  info->tcpi_rtt = info->tcpi_min_rtt = (uint32_t)((o->round_trip + US - 1) / US);
  info->tcpi_rttvar = (uint32_t)(o->deviation / US);
  info->tcpi_rcv_space = info->tcpi_rcv_ssthresh =
    (uint32_t)options_window(s, OPTION_RECEIVE_BUFFER);
  info->tcpi_total_retrans = (uint32_t)o->retransmissions;
  info->tcpi_bytes_sent = (uint64_t)o->sent;
  info->tcpi_bytes_acked = (uint64_t)o->acked + !s->is_passive; /* a SYN counts as one */
  info->tcpi_bytes_received = (uint64_t)s->in.received;
  info->tcpi_notsent_bytes =
    o->bytes.length > in_flight ? (uint32_t)o->bytes.length - in_flight : 0;
}

/* The result has the size of struct tcp_info in Linux 5.6, whichever headers the supervisor is
 * built with. */
struct slice status_tcp_info(const struct sock *s)
{
  static struct tcp_info info;
  memset(&info, 0, sizeof info);
  info.tcpi_state = (uint8_t)state_of(s);
  info.tcpi_retransmits = info.tcpi_backoff = (uint8_t)s->retries;
  info.tcpi_rto =
    (uint32_t)((s->retry_at != NEVER ? s->timeout : outflow_usual_timeout(&s->out)) / US);
  info.tcpi_snd_mss = (uint32_t)status_segment_bytes(s);
  info.tcpi_snd_cwnd = (uint32_t)options_window(s, OPTION_SEND_BUFFER) / info.tcpi_snd_mss;
  info.tcpi_snd_ssthresh = INT32_MAX;
  if (s->state == SOCK_LISTENING) {
    info.tcpi_unacked = count_waiting(s);
    info.tcpi_sacked = (uint32_t)s->backlog;
  } else if (s->peer_id != 0) {
    describe_connection(s, &info);
  }
  return (struct slice){(const char *)&info,
                        offsetof(struct tcp_info, tcpi_snd_wnd) + sizeof info.tcpi_snd_wnd};
}

static unsigned count_received(const struct sock *s)
{
  if (s->type == SOCK_IS_UDP)
    return (unsigned)s->queue.bytes;
  if (s->state == SOCK_LISTENING)
    return count_waiting(s);
  const int copy = pair_borrow(s), count = inflow_unread(s, copy);
  if (copy >= 0)
    (void)close(copy);
  return (unsigned)count;
}

void status_write_rows(int fd, enum sock_type type)
{
  for (int i = 0, row = 0; i < sock_active.count; i++) {
    const struct sock *s = sock_active.items[i];
    if (s->type != type || s->port == 0 || s->state == SOCK_DEAD ||
        (type == SOCK_IS_TCP && state_of(s) == CLOSE))
      continue;
    (void)dprintf(fd, "%4d: %08X:%04X %08X:%04X %02X %08zX:%08X 00:00000000 %08X ", row++,
                  htonl(s->ip), s->port, htonl(s->peer_ip), s->peer_port, state_of(s),
                  s->out.bytes.length, count_received(s), s->retries);
    (void)dprintf(fd, "%5u        0 %lu 1 0000000000000000 ", node_user(),
                  s->ours >= 0 ? inodes_translate(s->inode) : 0);
    if (type == SOCK_IS_TCP)
      (void)dprintf(fd, "%d 0 0 10 -1\n", (int)(outflow_usual_timeout(&s->out) / (10 * MS)));
    else
      (void)dprintf(fd, "%d\n", s->drops);
  }
}

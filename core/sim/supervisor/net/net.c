#include "sim/supervisor/net/net.h"

#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/net/connection.h"
#include "sim/supervisor/net/datagrams.h"
#include "sim/supervisor/net/hosts.h"
#include "sim/supervisor/net/pair.h"
#include "sim/supervisor/net/ports.h"
#include "sim/supervisor/net/resets.h"
#include "sim/supervisor/net/status.h"
#include "sim/supervisor/net/tcp.h"
#include "sim/supervisor/scheduler/schedule.h"

#include <netinet/in.h>
#include <stdlib.h>

static void list_sockets(int fd, int protocol)
{
  net_pump(); /* the program may have closed some */
  status_write_rows(fd, protocol == IPPROTO_TCP ? SOCK_IS_TCP : SOCK_IS_UDP);
}

void net_reset(bool is_new_run)
{
  proc_on_sockets(list_sockets);
  sock_reset(is_new_run);
  segment_clear(segment_looped());
  if (is_new_run) {
    hosts_reset();
    ports_reset();
    resets_end();
  }
}

static void take_segment(const struct segment *g)
{
  if (g->kind == SEGMENT_UDP || g->kind == SEGMENT_REFUSED)
    datagrams_take(g);
  else
    tcp_take(g);
}

int net_take(struct slice line)
{
  struct segment g;
  if (segment_read(line, &g) != 0)
    return 0;
  if (g.data.length > 0)
    schedule_end_stalls();
  take_segment(&g);
  return 1;
}

static void pump_sockets(void)
{
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    if (s->type == SOCK_IS_TCP)
      tcp_pump(s);
    else if (s->hang_up != 0)
      connection_end(s, 0);
  }
}

void net_pump(void)
{
  struct segment_queue *looped = segment_looped();
  if (sock_active.count == 0)
    return;
  pair_look_for_hang_ups();
  for (pump_sockets(); looped->first != nullptr; pump_sockets())
    for (struct queued_segment *q; (q = segment_pop(looped)) != nullptr; free(q))
      take_segment(&q->segment);
  sock_sweep();
}

int64_t net_due(void)
{
  int64_t due = NEVER;
  for (int i = 0; i < sock_active.count; i++)
    if (tcp_due(sock_active.items[i]) < due)
      due = tcp_due(sock_active.items[i]);
  return due;
}

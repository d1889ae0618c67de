#include "sim/supervisor/net/ports.h"

#include "base/hash.h"
#include "sim/supervisor/net/interfaces.h"
#include "sim/supervisor/net/options.h"

#include <errno.h>

enum { FIRST_FREE_PORT = 32768, FREE_PORTS = 28232 }; /* as Linux has them */

static int assigned;

void ports_reset(void)
{
  assigned = 0;
}

static bool has_port(const struct sock *s, enum sock_type type, uint32_t ip, int64_t port)
{
  return s->port == port && s->type == type && s->state != SOCK_DEAD &&
         (s->ip == 0 || ip == 0 || s->ip == ip);
}

static int both_have(const struct sock *a, const struct sock *b, enum option option)
{
  return options_value(a, option) && options_value(b, option);
}

bool ports_is_taken(const struct sock *s, uint32_t ip, int port)
{
  for (int i = 0; i < sock_active.count; i++) {
    const struct sock *other = sock_active.items[i];
    if (other != s && has_port(other, s->type, ip, port) &&
        !both_have(s, other, OPTION_REUSE_PORT) &&
        !(both_have(s, other, OPTION_REUSE_ADDRESS) && other->state != SOCK_LISTENING))
      return true;
  }
  return false;
}

int ports_assign(struct sock *s)
{
  const struct sock plain = {.type = s->type};
  for (int tries = 0; s->port == 0 && tries < FREE_PORTS; tries++) {
    const int port = FIRST_FREE_PORT + assigned;
    assigned = (assigned + 1) % FREE_PORTS;
    if (!ports_is_taken(&plain, 0, port))
      s->port = port;
  }
  return s->port != 0 ? 0 : -EADDRNOTAVAIL;
}

/* Returns a score for how specifically a socket matches a segment, or 0 if it does not match. */
static int fit(const struct sock *s, const struct segment *g)
{
  const enum sock_type type = g->kind == SEGMENT_SYN ? SOCK_IS_TCP : SOCK_IS_UDP;
  if (s->port == 0 || !has_port(s, type, g->dest_ip, g->port) ||
      (type == SOCK_IS_TCP && s->state != SOCK_LISTENING))
    return 0;
  const int interface = options_value(s, OPTION_INTERFACE);
  if (interface != 0 && interface != interfaces_index_of(g->dest_ip))
    return 0;
  if (s->peer_ip != 0)
    return s->peer_ip == g->src_ip && s->peer_port == g->from ? 3 : 0;
  return s->ip != 0 ? 2 : 1;
}

/* Among equally good sockets, those with SO_REUSEPORT divide the senders by a hash. Otherwise the
 * newest socket gets everything. */
struct sock *ports_receiver_of(const struct segment *g)
{
  struct sock *best = nullptr;
  uint64_t best_rank = 0;
  for (int i = 0; i < sock_active.count; i++) {
    struct sock *s = sock_active.items[i];
    const uint64_t score = (uint64_t)fit(s, g);
    if (score == 0)
      continue;
    const uint64_t sender = (uint64_t)g->src_ip << 16 | (uint64_t)g->from;
    const uint64_t lot = hash_u64(hash_u64(sender) + (uint64_t)s->id) >> 32;
    const uint64_t rank = score << 32 | (options_value(s, OPTION_REUSE_PORT) ? lot : 0);
    if (rank >= best_rank) {
      best = s;
      best_rank = rank;
    }
  }
  return best;
}

#include "sim/observers/traffic.h"

#include <stdlib.h>

struct traffic *traffic_new(size_t nodes, struct slice giving_type, uint64_t payload_bytes)
{
  struct traffic *t = calloc(1, sizeof *t);
  struct load *loads = calloc(nodes + 1, sizeof *loads);
  if (t == nullptr || loads == nullptr) {
    free(t);
    free(loads);
    return nullptr;
  }
  t->payload_bytes = payload_bytes;
  t->loads = loads;
  carriers_init(&t->carriers, nodes, giving_type);
  return t;
}

void traffic_free(struct traffic *t)
{
  if (t == nullptr)
    return;
  for (struct used_link *link = t->links, *next; link != nullptr; link = next) {
    next = link->next;
    free(link);
  }
  carriers_free(&t->carriers);
  message_types_free(&t->types);
  stalls_free(&t->stalls);
  map_free(&t->by_pair);
  map_free(&t->held);
  bytes_free(&t->held_sent_us);
  bytes_free(&t->changes);
  free(t->loads);
  free(t);
}

static enum message_route route_of(size_t from, size_t to)
{
  if (from == 0 || to == 0)
    return ROUTE_SERVICE;
  return from == to ? ROUTE_SELF : ROUTE_NODES;
}

uint64_t traffic_send(struct traffic *t, size_t from, size_t to, struct slice line)
{
  message_types_send(&t->types, route_of(from, to), line);
  uint64_t bytes = line.length;
  if (t->payload_bytes > 0)
    bytes += t->payload_bytes * carriers_count(&t->carriers, line);
  t->loads[from].sent++;
  t->loads[from].sent_bytes += bytes;
  return bytes;
}

/* Returns the link between two nodes, or NULL on out of memory. */
static struct used_link *find_link(struct traffic *t, size_t from, size_t to)
{
  const uint32_t a = (uint32_t)(from < to ? from : to), b = (uint32_t)(from < to ? to : from);
  const uint64_t key = (uint64_t)a << 32 | b;
  struct used_link *link = map_get(&t->by_pair, key);
  if (link != nullptr)
    return link;
  link = malloc(sizeof *link);
  if (link == nullptr || map_set(&t->by_pair, key, link) != 0) {
    free(link);
    return nullptr;
  }
  *link = (struct used_link){.a = a, .b = b, .next = t->links};
  t->links = link;
  return link;
}

/* Returns when a message was originally sent, even if a fault has held it back since. */
static int64_t first_sent_us(const struct traffic *t, const struct transit *m)
{
  const uintptr_t number = (uintptr_t)map_get(&t->held, m->id);
  int64_t sent_us = m->sent_us;
  if (number != 0)
    memcpy(&sent_us, t->held_sent_us.data + (number - 1) * sizeof sent_us, sizeof sent_us);
  return sent_us;
}

void traffic_receive(struct traffic *t, const struct transit *m, struct slice line,
                     int64_t paused_us, int64_t now_us)
{
  t->loads[m->to].received++;
  t->loads[m->to].received_bytes += m->bytes;
  const enum message_route route = route_of(m->from, m->to);
  if (route != ROUTE_NODES) {
    message_types_deliver(&t->types, route, m->id, line);
    return;
  }
  const int64_t sent_us = first_sent_us(t, m);
  const struct passage p = {.from = m->from - 1,
                            .to = m->to - 1,
                            .sent_us = m->sent_us,
                            .arrived_us = now_us,
                            .network_us = now_us - sent_us - paused_us,
                            .paused_us = paused_us,
                            .id = m->id};
  const uint32_t fields = carriers_take(&t->carriers, line, &p);
  message_types_deliver_taken(&t->types, m->id, line, &t->carriers);
  stalls_deliver(&t->stalls, p.from, p.to, sent_us);
  struct used_link *link = find_link(t, m->from, m->to);
  if (link == nullptr) {
    t->carriers.problem = CARRIERS_NO_MEMORY;
    return;
  }
  link->messages++;
  t->network_us += (uint64_t)p.network_us;
  if (fields != 0)
    link->carrying++;
}

void traffic_drop(struct traffic *t, const struct transit *m, bool is_outage)
{
  if (route_of(m->from, m->to) == ROUTE_NODES &&
      stalls_drop(&t->stalls, m->from - 1, m->to - 1, first_sent_us(t, m), is_outage) != 0)
    t->carriers.problem = CARRIERS_NO_MEMORY;
}

void traffic_hold(struct traffic *t, const struct transit *m)
{
  const int64_t sent_us = first_sent_us(t, m);
  if (bytes_append(&t->held_sent_us, &sent_us, sizeof sent_us) != 0 ||
      map_set(&t->held, m->id, (void *)(t->held_sent_us.length / sizeof sent_us)) != 0)
    t->carriers.problem = CARRIERS_NO_MEMORY;
}

void traffic_change(struct traffic *t, size_t place, int64_t now_us)
{
  const struct change change = {place, now_us};
  if (bytes_append(&t->changes, &change, sizeof change) != 0)
    t->carriers.problem = CARRIERS_NO_MEMORY;
}

#include "sim/observers/pileup.h"

#include <string.h>

enum {
  DOUBLINGS = 4,
  MIN_COUNT = 5000, /* a smaller pile is cheap to simulate, and may still shrink */
  MARGIN = 4        /* allows for a flood that reaches a node on several paths */
};

void pileup_free(struct pileup *p)
{
  map_free(&p->links);
}

void pileup_add(struct pileup *p, uint64_t id)
{
  p->count++;
  p->round_count += id < p->round_id;
  if (id >= p->next_id)
    p->next_id = id + 1;
}

static void end_round(struct pileup *p, uint64_t clients)
{
  if (p->count <= p->start_count) {
    p->doublings = 0;
    p->level = p->count;
    map_free(&p->links);
  } else if (p->count >= 2 * p->level && p->count >= 2 * clients) {
    p->doublings++;
    p->level = p->count;
  }
  p->round_id = p->next_id;
  p->start_count = p->round_count = p->count;
}

void pileup_remove(struct pileup *p, uint64_t id, uint64_t clients)
{
  p->count--;
  p->round_count -= id < p->round_id;
  if (p->round_count == 0)
    end_round(p, clients);
}

int pileup_see(struct pileup *p, size_t src, size_t dest, uint64_t clients)
{
  if (p->doublings == 0 || map_set(&p->links, (uint64_t)src << 32 | dest, p) != 0)
    return 0;
  return p->doublings >= DOUBLINGS && p->count >= p->start_count && p->count >= MIN_COUNT &&
         p->count > MARGIN * p->links.count * clients;
}

/* --- the input of a program ---------------------------------------------- */

struct unread_message {
  uint64_t id;
  size_t bytes;
};

/* Returns the oldest message of a list that is not empty. */
static struct unread_message oldest(const struct unread *u)
{
  struct unread_message m;
  memcpy(&m, u->messages.data + u->first, sizeof m);
  return m;
}

void unread_free(struct unread *u)
{
  bytes_free(&u->messages);
}

int unread_add(struct unread *u, struct pileup *p, uint64_t id, size_t bytes)
{
  const struct unread_message m = {id, bytes};
  if (bytes_append(&u->messages, &m, sizeof m) != 0)
    return -1;
  u->bytes += bytes;
  pileup_add(p, id);
  return 0;
}

void unread_keep(struct unread *u, struct pileup *p, uint64_t left_bytes, uint64_t clients)
{
  while (u->first < u->messages.length && u->bytes - oldest(u).bytes >= left_bytes) {
    const struct unread_message m = oldest(u);
    u->first += sizeof m;
    u->bytes -= m.bytes;
    pileup_remove(p, m.id, clients);
  }
  if (u->first > u->messages.length / 2) {
    bytes_consume(&u->messages, u->first);
    u->first = 0;
  }
}

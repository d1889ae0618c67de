#include "sim/observers/pileup.h"

#include "sim/observers/content.h"

#include <string.h>

enum {
  DOUBLINGS = 4,
  MIN_WEIGHT = 5000, /* a lighter pile is cheap to simulate, and may still shrink */
  HEAVY_BYTES = 64 << 20,
  MIN_COPIES = 10,
  MARGIN = 4 /* allows for a flood that reaches a node on several paths */
};

void pileup_free(struct pileup *p)
{
  map_free(&p->links);
  map_free(&p->awaited);
  map_free(&p->bodies);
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
    map_free(&p->awaited);
    map_free(&p->bodies);
    p->late_count = 0;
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

/* Returns whether the messages are so large that they would soon fill the memory, and nearly all
 * are copies on their link. That is a storm even if the early bodies have changed since, as whole sets do. */
static bool has_heavy_copies(struct pileup *p, uint64_t hash, size_t length)
{
  if (map_set(&p->bodies, hash, p) != 0)
    return false;
  return ++p->late_count >= MIN_COPIES * p->bodies.count && p->count * length >= HEAVY_BYTES;
}

int pileup_see(struct pileup *p, uint64_t link, struct slice line, uint64_t clients)
{
  if (p->doublings == 0 || map_set(&p->links, link, p) != 0)
    return 0;
  if (p->doublings == 1 && map_set(&p->awaited, content_hash(line), p) != 0)
    return 0;
  if (p->doublings < DOUBLINGS)
    return 0;
  const uint64_t hash = content_hash(line), weight = p->count * content_weight(line);
  map_remove(&p->awaited, hash);
  const bool has_all_come_back =
    p->awaited.count == 0 && weight >= MIN_WEIGHT && p->count > MARGIN * p->links.count * clients;
  return (has_heavy_copies(p, content_on_link(hash, link), line.length) || has_all_come_back) &&
         p->count >= p->start_count;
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

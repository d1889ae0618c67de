#include "sim/observers/pileup.h"

#include "base/hash.h"
#include "wire/json_read.h"

#include <string.h>

enum {
  DOUBLINGS = 4,
  MIN_COUNT = 5000, /* a smaller pile is cheap to simulate, and may still shrink */
  MARGIN = 4        /* allows for a flood that reaches a node on several paths */
};

void pileup_free(struct pileup *p)
{
  map_free(&p->links);
  map_free(&p->awaited);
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

/* Returns a hash of the fields of a valid body, in any order. It leaves out the two fields that
 * differ between copies of a message. */
static uint64_t content_of(struct slice body)
{
  struct bytes scratch = {};
  struct json_reader r;
  struct slice key;
  uint64_t sum = 0;
  json_reader_init(&r, body, JSON_WIDE_DEPTH, &scratch);
  r.takes_wide = 1;
  int more = json_peek(&r) == JSON_OBJECT && json_enter(&r) == 0 ? json_next_key(&r, &key) : -1;
  for (; more == 1; more = json_next_key(&r, &key)) {
    const char *field = r.key;
    const bool is_id = slice_equal(key, SLICE("msg_id")) || slice_equal(key, SLICE("in_reply_to"));
    if (json_skip(&r) != 0)
      break;
    if (!is_id)
      sum += hash_bytes(field, (size_t)(r.at - field), 0);
  }
  bytes_free(&scratch);
  return sum;
}

int pileup_see(struct pileup *p, size_t src, size_t dest, struct slice body, uint64_t clients)
{
  if (p->doublings == 0 || map_set(&p->links, (uint64_t)src << 32 | dest, p) != 0)
    return 0;
  if (p->doublings == 1 && map_set(&p->awaited, content_of(body), p) != 0)
    return 0;
  if (p->doublings < DOUBLINGS)
    return 0;
  map_remove(&p->awaited, content_of(body));
  return p->awaited.count == 0 && p->count >= p->start_count && p->count >= MIN_COUNT &&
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

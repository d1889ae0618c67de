#include "sim/observers/carriers.h"

#include "base/hash.h"

#include <stdlib.h>

/* In by_path, the address of this variable marks a field that is ruled out. */
static char ruled_out;

void carriers_init(struct carriers *c, size_t nodes, struct slice giving_type)
{
  *c = (struct carriers){.nodes = nodes, .giving_type = numbers_type(giving_type)};
}

void carriers_free(struct carriers *c)
{
  for (struct carried_value *v = c->first, *next; v != nullptr; v = next) {
    next = v->next;
    for (int i = 0; i < CARRIERS_FIELDS; i++)
      free(v->arrivals[i]);
    free(v->held_us);
    free(v);
  }
  map_free(&c->by_integer);
  map_free(&c->by_path);
  map_free(&c->repeats);
  bytes_free(&c->histories);
  numbers_free(&c->numbers);
}

struct carried_value *carriers_find(const struct carriers *c, int64_t integer)
{
  return map_get(&c->by_integer, (uint64_t)integer);
}

static int scan(struct carriers *c, struct slice line)
{
  if (c->problem == CARRIERS_OK && numbers_scan(&c->numbers, line) != 0)
    c->problem = CARRIERS_UNREADABLE;
  return c->problem == CARRIERS_OK ? 0 : -1;
}

void carriers_give(struct carriers *c, struct slice line, size_t to, int64_t now_us)
{
  enum { LONGEST_REQUEST = 1000 }; /* skips init and topology, which can be very long */
  if (line.length > LONGEST_REQUEST || scan(c, line) != 0 || c->numbers.type != c->giving_type ||
      numbers_count(&c->numbers) != 1)
    return;
  const int64_t integer = numbers_at(&c->numbers, 0).integer;
  if (integer < 0 || carriers_find(c, integer) != nullptr) {
    c->problem = CARRIERS_UNCLEAR_VALUES;
    return;
  }
  struct carried_value *v = calloc(1, sizeof *v);
  int64_t *held_us = calloc(c->nodes, sizeof *held_us);
  if (v == nullptr || held_us == nullptr || map_set(&c->by_integer, (uint64_t)integer, v) != 0) {
    free(v);
    free(held_us);
    c->problem = CARRIERS_NO_MEMORY;
    return;
  }
  *v = (struct carried_value){integer, c->by_integer.count - 1, to, now_us, .held_us = held_us};
  held_us[to] = now_us;
  *(c->last != nullptr ? &c->last->next : &c->first) = v;
  c->last = v;
}

/* --- fields --------------------------------------------------------------- */

static uint64_t key_of(const struct carriers *c, struct number_found n)
{
  return n.path ^ c->numbers.type;
}

static uint32_t bit_of(const struct carriers *c, const struct carrier_field *field)
{
  return (uint32_t)1 << (field - c->fields);
}

static struct copy_history *histories_of(const struct carriers *c, size_t *count)
{
  *count = c->histories.length / sizeof(struct copy_history);
  return (void *)c->histories.data;
}

static void rule_out(struct carriers *c, uint64_t key, struct carrier_field *field)
{
  if (map_set(&c->by_path, key, &ruled_out) != 0)
    c->problem = CARRIERS_NO_MEMORY;
  if (field == nullptr)
    return;
  const ptrdiff_t i = field - c->fields;
  const uint32_t others = ~bit_of(c, field);
  *field = (struct carrier_field){};
  c->used &= others;
  for (struct carrier_field *f = c->fields; f < c->fields + CARRIERS_FIELDS; f++)
    f->beside &= others;
  size_t count;
  for (struct copy_history *h = histories_of(c, &count); count > 0; h++, count--)
    *h =
      (struct copy_history){h->field & others, h->held == UINT32_MAX ? h->held : h->held & others,
                            h->delivered & others, h->received & others};
  for (struct carried_value *v = c->first; v != nullptr; v = v->next) {
    free(v->arrivals[i]);
    v->arrivals[i] = nullptr;
    v->copies[i] = 0;
  }
}

/* Adds the field in which a number was found to the candidates. On failure it sets `c->problem` and
 * returns NULL. */
static struct carrier_field *add_field(struct carriers *c, struct number_found n)
{
  if (c->used == UINT32_MAX) {
    c->problem = CARRIERS_TOO_MANY_FIELDS;
    return nullptr;
  }
  struct carrier_field *f = &c->fields[__builtin_ctz(~c->used)];
  if (map_set(&c->by_path, key_of(c, n), f) != 0) {
    c->problem = CARRIERS_NO_MEMORY;
    return nullptr;
  }
  *f = (struct carrier_field){true, (n.path & 1) != 0, c->numbers.type, .serial = ++c->fields_added,
                              .soonest_repeat_us = INT64_MAX};
  c->used |= bit_of(c, f);
  return f;
}

/* --- copies --------------------------------------------------------------- */

enum { BLOCK_VALUES = 32 }; /* the bits in one entry of `repeats`, which must fit a pointer */

static uint64_t block_of(const struct carriers *c, const struct carried_value *v, int field,
                         const struct passage *p)
{
  const uint64_t link = (uint64_t)p->from << 32 | p->to;
  return hash_u64(link) ^ ((uint64_t)c->fields[field].serial << 32 | v->index / BLOCK_VALUES);
}

/* Records that a field has delivered a value over a link, by setting a bit in `repeats`. Call it
 * only if the receiver had already got the value in that field. The first arrival needs no bit,
 * because struct arrival names its sender. */
static void mark_delivered(struct carriers *c, const struct carried_value *v, int field,
                           const struct passage *p)
{
  const uint64_t key = block_of(c, v, field, p);
  const uintptr_t bit = (uintptr_t)1 << v->index % BLOCK_VALUES;
  if (map_set(&c->repeats, key, (void *)((uintptr_t)map_get(&c->repeats, key) | bit)) != 0)
    c->problem = CARRIERS_NO_MEMORY;
}

/* Returns whether a field has already delivered a value from the sender to the receiver of `p`. */
static inline bool was_delivered(const struct carriers *c, const struct carried_value *v, int field,
                                 const struct passage *p)
{
  if (v->arrivals[field] == nullptr || v->arrivals[field][p->to].at_us == 0)
    return false;
  if (v->arrivals[field][p->to].from == p->from)
    return true;
  const uintptr_t block = (uintptr_t)map_get(&c->repeats, block_of(c, v, field, p));
  return (block >> v->index % BLOCK_VALUES & 1) != 0;
}

/* Returns what had happened to the value `v` before this copy arrived in `field`, such as whether
 * the receiver already had it. The caller has checked that this field has not yet delivered the
 * value over this link. */
static struct copy_history history_of(const struct carriers *c, const struct carried_value *v,
                                      int field, const struct passage *p)
{
  struct copy_history h = {.field = (uint32_t)1 << field};
  for (uint32_t rest = c->used; rest != 0; rest &= rest - 1) {
    const int i = __builtin_ctz(rest);
    const struct arrival *at = v->arrivals[i];
    if (at == nullptr)
      continue;
    const uint32_t bit = (uint32_t)1 << i;
    if (at[p->to].at_us != 0) {
      h.held |= bit;
      h.delivered |= i != field && was_delivered(c, v, i, p) ? bit : 0;
    }
    if (at[p->from].from == p->to && at[p->from].at_us != 0 && at[p->from].at_us <= p->sent_us &&
        p->from != v->origin)
      h.received |= bit;
  }
  if (p->to == v->origin)
    h.held = UINT32_MAX;
  return h;
}

static inline void add_history(struct carriers *c, struct copy_history h)
{
  size_t count;
  for (const struct copy_history *known = histories_of(c, &count); count > 0; known++, count--)
    if (memcmp(known, &h, sizeof h) == 0)
      return;
  if (bytes_append(&c->histories, &h, sizeof h) != 0)
    c->problem = CARRIERS_NO_MEMORY;
}

static uint32_t at_most_32_bits(uint64_t number)
{
  return number < UINT32_MAX ? (uint32_t)number : UINT32_MAX;
}

static struct arrival arrival_of(const struct passage *p)
{
  return (struct arrival){p->arrived_us, (uint32_t)p->from,
                          at_most_32_bits((uint64_t)p->network_us),
                          at_most_32_bits((uint64_t)p->paused_us), at_most_32_bits(p->id)};
}

/* Measures how soon the sender of `p` repeated the copy that arrived `first`. A duplicate that the
 * network made has the same id, and does not count. */
static void note_repeat(struct carrier_field *f, const struct arrival *first,
                        const struct passage *p)
{
  if (first->from != p->from || first->id == at_most_32_bits(p->id))
    return;
  const int64_t first_sent_us = first->at_us - first->network_us - first->paused_us;
  const int64_t gap_us = llabs(p->arrived_us - p->network_us - p->paused_us - first_sent_us);
  if (gap_us < f->soonest_repeat_us)
    f->soonest_repeat_us = gap_us;
}

static void note_arrival(struct carriers *c, struct carried_value *v, int field,
                         const struct passage *p)
{
  const uint32_t bit = (uint32_t)1 << field;
  v->copies[field]++;
  if (was_delivered(c, v, field, p)) { /* a resent copy, so the other fields do not matter */
    add_history(c, (struct copy_history){bit, bit, bit, 0});
    note_repeat(&c->fields[field], &v->arrivals[field][p->to], p);
    return;
  }
  add_history(c, history_of(c, v, field, p));
  if (v->arrivals[field] == nullptr) {
    v->arrivals[field] = calloc(c->nodes, sizeof(struct arrival));
    c->fields[field].values++;
  }
  if (v->arrivals[field] == nullptr) {
    c->problem = CARRIERS_NO_MEMORY;
    return;
  }
  if (v->arrivals[field][p->to].at_us == 0)
    v->arrivals[field][p->to] = arrival_of(p);
  else
    mark_delivered(c, v, field, p);
  if (v->held_us[p->to] == 0)
    v->held_us[p->to] = p->arrived_us;
}

static int could_send(const struct carried_value *v, size_t node, int64_t sent_us)
{
  return v != nullptr && v->held_us[node] != 0 && v->held_us[node] <= sent_us;
}

uint32_t carriers_take(struct carriers *c, struct slice line, const struct passage *p)
{
  uint32_t mask = 0;
  c->histories.length = 0;
  if (scan(c, line) != 0)
    return 0;
  void *known = nullptr; /* the previous number's field, which the items of a list share */
  for (size_t i = 0; i < numbers_count(&c->numbers) && c->problem == CARRIERS_OK; i++) {
    const struct number_found n = numbers_at(&c->numbers, i);
    if (i == 0 || n.path != numbers_at(&c->numbers, i - 1).path)
      known = map_get(&c->by_path, key_of(c, n));
    if (known == &ruled_out)
      continue;
    struct carried_value *v = carriers_find(c, n.integer);
    if (!could_send(v, p->from, p->sent_us)) {
      rule_out(c, key_of(c, n), known);
      known = &ruled_out;
      mask &= c->used;
    } else if (known != nullptr || (known = add_field(c, n)) != nullptr) {
      note_arrival(c, v, (int)((struct carrier_field *)known - c->fields), p);
      mask |= bit_of(c, known);
    }
  }
  for (uint32_t rest = mask; rest != 0; rest &= rest - 1)
    c->fields[__builtin_ctz(rest)].beside |= mask;
  return mask;
}

void carriers_miss(struct carriers *c, struct slice line, size_t from, int64_t sent_us)
{
  if (scan(c, line) != 0)
    return;
  for (size_t i = 0; i < numbers_count(&c->numbers); i++) {
    const struct number_found n = numbers_at(&c->numbers, i);
    void *known = map_get(&c->by_path, key_of(c, n));
    if (known != &ruled_out && !could_send(carriers_find(c, n.integer), from, sent_us))
      rule_out(c, key_of(c, n), known);
  }
}

bool carriers_has(struct carriers *c, struct slice line, int64_t integer)
{
  if (scan(c, line) != 0)
    return false;
  for (size_t i = 0; i < numbers_count(&c->numbers); i++) {
    const struct number_found n = numbers_at(&c->numbers, i);
    if (n.integer == integer && map_get(&c->by_path, key_of(c, n)) != &ruled_out)
      return true;
  }
  return false;
}

size_t carriers_count(struct carriers *c, struct slice line)
{
  size_t count = 0;
  if (scan(c, line) != 0)
    return 0;
  for (size_t i = 0; i < numbers_count(&c->numbers); i++) {
    const struct number_found n = numbers_at(&c->numbers, i);
    if (map_get(&c->by_path, key_of(c, n)) != &ruled_out && carriers_find(c, n.integer) != nullptr)
      count++;
  }
  return count;
}

/* --- the path of one value ------------------------------------------------ */

/* Sets `hops` for a node, and for the nodes on its path from the origin. Returns 0, or -1 if the
 * chain of senders does not lead back to the origin. */
static int count_hops(struct reached *paths, size_t nodes, size_t origin, size_t node)
{
  uint32_t steps = 0;
  size_t known = node;
  for (; known != origin && paths[known].hops == 0; known = paths[known].arrival.from) {
    const int64_t sender_us = paths[paths[known].arrival.from].arrival.at_us;
    if (sender_us == 0 || sender_us > paths[known].arrival.at_us || ++steps > nodes)
      return -1;
  }
  for (size_t at = node; at != known; at = paths[at].arrival.from)
    paths[at].hops = paths[known].hops + steps--;
  return 0;
}

/* Returns the index of the field in `mask` that first brought a value to a node, or -1 if none
 * did. */
static int first_field(const struct carried_value *v, uint32_t mask, size_t node)
{
  int first = -1;
  for (int i = 0; i < CARRIERS_FIELDS && mask >> i != 0 && node != v->origin; i++) {
    const int64_t at_us = (mask >> i & 1) && v->arrivals[i] ? v->arrivals[i][node].at_us : 0;
    if (at_us != 0 && (first < 0 || at_us < v->arrivals[first][node].at_us))
      first = i;
  }
  return first;
}

int64_t carriers_first_us(const struct carried_value *v, uint32_t mask, size_t node)
{
  const int field = first_field(v, mask, node);
  return field < 0 ? 0 : v->arrivals[field][node].at_us;
}

int carriers_trace(const struct carriers *c, const struct carried_value *v, uint32_t mask,
                   struct reached *out, uint32_t *first_fields)
{
  for (size_t node = 0; node < c->nodes; node++) {
    const int field = first_field(v, mask, node);
    out[node] = (struct reached){field < 0 ? (struct arrival){} : v->arrivals[field][node], 0};
    *first_fields |= field < 0 ? 0 : (uint32_t)1 << field;
  }
  out[v->origin] = (struct reached){{.at_us = v->given_us, .from = (uint32_t)v->origin}, 0};
  for (size_t node = 0; node < c->nodes; node++)
    if (out[node].arrival.at_us != 0 && count_hops(out, c->nodes, v->origin, node) != 0)
      return -1;
  return 0;
}

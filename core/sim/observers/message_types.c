#include "sim/observers/message_types.h"

#include "base/hash.h"

#include <stdlib.h>

struct message_pattern {
  struct message_pattern *next;
  uint64_t messages;
  /* How many candidate fields had been added when this pattern was first seen. A field that is
   * added later can reuse the mask bit of a ruled-out field, and must not be confused with it. */
  uint32_t fields_added;
  size_t count;
  struct copy_history histories[];
};

void message_types_free(struct message_types *t)
{
  for (struct message_type *type = t->first, *next_type; type != nullptr; type = next_type) {
    next_type = type->next;
    for (struct message_pattern *p = type->patterns, *next; p != nullptr; p = next) {
      next = p->next;
      free(p);
    }
    free(type);
  }
  map_free(&t->by_name);
  map_free(&t->by_pattern);
  bytes_free(&t->is_delivered);
  bytes_free(&t->scratch);
}

/* Adds a type with no messages yet. Returns NULL on out of memory. */
static struct message_type *add_type(struct message_types *t, enum message_route route,
                                     struct slice name)
{
  struct message_type *type = malloc(sizeof *type + name.length);
  if (type == nullptr)
    return nullptr;
  *type = (struct message_type){.next = t->first, .route = route, .name_length = name.length};
  if (name.length > 0)
    memcpy(type->name, name.data, name.length);
  t->first = type;
  return type;
}

/* Finds the type of a line, or adds it. Returns NULL on out of memory. */
static struct message_type *type_of(struct message_types *t, enum message_route route,
                                    struct slice line)
{
  const struct slice name = numbers_type_name(line, &t->scratch);
  const uint64_t key = numbers_type(name) + route;
  struct message_type *type = map_get(&t->by_name, key);
  if (type != nullptr)
    return type;
  if (t->named[route] < MESSAGE_TYPES_NAMED) {
    t->named[route]++;
    type = add_type(t, route, name);
    return type != nullptr && map_set(&t->by_name, key, type) == 0 ? type : nullptr;
  }
  if (t->rest[route] == nullptr && (t->rest[route] = add_type(t, route, SLICE(""))) != nullptr)
    t->rest[route]->is_rest = true;
  return t->rest[route];
}

void message_types_send(struct message_types *t, enum message_route route, struct slice line)
{
  struct message_type *type = type_of(t, route, line);
  if (type == nullptr)
    t->is_broken = true;
  else
    type->sent++;
}

/* Marks a message as delivered. Returns whether this is its first delivery. */
static bool is_first_delivery(struct message_types *t, uint64_t id)
{
  while (t->is_delivered.length <= id / 8) {
    if (bytes_append_byte(&t->is_delivered, 0) != 0) {
      t->is_broken = true;
      return false;
    }
  }
  unsigned char *byte = (unsigned char *)t->is_delivered.data + id / 8;
  const unsigned char bit = (unsigned char)(1U << id % 8), before = *byte;
  *byte |= bit;
  return (before & bit) == 0;
}

void message_types_deliver(struct message_types *t, enum message_route route, uint64_t id,
                           struct slice line)
{
  struct message_type *type = type_of(t, route, line);
  if (type == nullptr)
    t->is_broken = true;
  else if (is_first_delivery(t, id))
    type->delivered++;
}

/* Finds or adds the pattern of the message that carriers_take has just processed. Returns NULL on
 * out of memory. */
static struct message_pattern *pattern_of(struct message_types *t, struct message_type *type,
                                          const struct carriers *c)
{
  const struct copy_history *histories = (const void *)c->histories.data;
  const size_t count = c->histories.length / sizeof *histories;
  uint64_t key = (uint64_t)(uintptr_t)type ^ (uint64_t)c->fields_added << 48;
  for (size_t i = 0; i < count; i++) { /* a sum, so that the order does not matter */
    const struct copy_history *h = &histories[i];
    key += hash_u64(hash_u64((uint64_t)h->field << 32 | h->held) ^
                    ((uint64_t)h->delivered << 32 | h->received));
  }
  struct message_pattern *p = map_get(&t->by_pattern, key);
  if (p != nullptr)
    return p;
  p = malloc(sizeof *p + c->histories.length);
  if (p == nullptr || map_set(&t->by_pattern, key, p) != 0) {
    free(p);
    return nullptr;
  }
  *p = (struct message_pattern){type->patterns, 0, c->fields_added, count};
  if (count > 0)
    memcpy(p->histories, histories, c->histories.length);
  type->patterns = p;
  return p;
}

void message_types_deliver_taken(struct message_types *t, uint64_t id, struct slice line,
                                 const struct carriers *c)
{
  if (!is_first_delivery(t, id))
    return;
  struct message_type *type = nullptr;
  if (c->problem == CARRIERS_OK) /* reuse the type that carriers_take has just scanned */
    type = map_get(&t->by_name, c->numbers.type + ROUTE_NODES);
  if (type == nullptr)
    type = type_of(t, ROUTE_NODES, line);
  struct message_pattern *p = type == nullptr ? nullptr : pattern_of(t, type, c);
  if (p == nullptr) {
    t->is_broken = true;
    return;
  }
  p->messages++;
  type->delivered++;
  type->replies += c->problem == CARRIERS_OK && c->numbers.is_reply;
}

static enum message_class class_of_copy(struct copy_history h, uint32_t mask)
{
  if ((h.field & mask) == 0)
    return MESSAGE_WITHOUT_VALUES;
  if ((h.held & mask) == 0)
    return MESSAGE_NEW;
  if ((h.delivered & mask) != 0)
    return MESSAGE_RESENT;
  return (h.received & mask) != 0 ? MESSAGE_SENT_BACK : MESSAGE_DUPLICATE;
}

/* Returns the mask of the current candidate fields that were already candidates when a pattern was
 * first seen. */
static uint32_t fields_of(const struct message_pattern *p, const struct carriers *c)
{
  uint32_t mask = 0;
  for (int i = 0; i < CARRIERS_FIELDS; i++)
    if (c->fields[i].is_used && c->fields[i].serial <= p->fields_added)
      mask |= (uint32_t)1 << i;
  return mask;
}

struct message_classes message_types_classify(const struct message_type *type,
                                              const struct carriers *c, uint32_t mask)
{
  struct message_classes classes = {};
  uint32_t resent_fields = 0;
  for (const struct message_pattern *p = type->patterns; p != nullptr; p = p->next) {
    const uint32_t candidates = fields_of(p, c);
    enum message_class first = MESSAGE_WITHOUT_VALUES;
    uint32_t present = 0;
    for (size_t i = 0; i < p->count; i++) {
      const enum message_class of_copy = class_of_copy(p->histories[i], mask & candidates);
      first = of_copy < first ? of_copy : first;
      present |= p->histories[i].field & candidates;
    }
    classes.counts[first] += p->messages;
    classes.has_lookalikes |= first == MESSAGE_WITHOUT_VALUES && present != 0;
    resent_fields |= first == MESSAGE_RESENT ? present & mask : 0;
  }
  classes.soonest_repeat_us = INT64_MAX;
  for (int i = 0; i < CARRIERS_FIELDS; i++)
    if ((resent_fields >> i & 1) && c->fields[i].soonest_repeat_us < classes.soonest_repeat_us)
      classes.soonest_repeat_us = c->fields[i].soonest_repeat_us;
  return classes;
}

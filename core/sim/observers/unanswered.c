#include "sim/observers/unanswered.h"

#include "base/hash.h"

#include <stdlib.h>
#include <string.h>

void unanswered_free(struct unanswered *u)
{
  for (size_t i = 0; i < u->count; i++)
    map_free(&u->types[i].empty_by_node);
  map_free(&u->requests);
  map_free(&u->awaited);
  map_free(&u->returned);
  envelope_free(&u->sent);
}

static uint64_t key_of(struct slice src, int64_t msg_id)
{
  return hash_bytes(src.data, src.length, 0) + (uint64_t)msg_id;
}

static void settle(struct unanswered *u, struct request_type *type)
{
  if (!type->is_settled)
    u->open_count--;
  type->is_settled = true;
}

struct request_type *unanswered_find(struct unanswered *u, struct slice name)
{
  for (size_t i = 0; i < u->count; i++)
    if (slice_equal(name, (struct slice){u->types[i].name, u->types[i].name_length}))
      return &u->types[i];
  return nullptr;
}

uint64_t unanswered_empty_returns(const struct request_type *type, struct slice node)
{
  return type->is_answered_by_hand ? 0 : (uintptr_t)map_get(&type->empty_by_node, key_of(node, 0));
}

void unanswered_note_client_request(struct unanswered *u, struct slice type, struct slice client,
                                    int64_t msg_id)
{
  struct request_type *counts = unanswered_find(u, type);
  if (counts != nullptr && u->awaited.count < UNANSWERED_REQUESTS)
    (void)map_set(&u->awaited, key_of(client, msg_id), counts);
}

/* Every reply to a client comes here, so this searches for the field and parses nothing else. The
 * line ends with a brace, at which strtoll stops at the latest. */
void unanswered_note_client_reply(struct unanswered *u, struct slice client, struct slice line)
{
  const struct slice field = SLICE("\"in_reply_to\":");
  const size_t at = slice_find(line, field);
  if (at == line.length || u->awaited.count == 0)
    return;
  const uint64_t key = key_of(client, strtoll(line.data + at + field.length, nullptr, 10));
  (void)map_remove(&u->awaited, key);
  struct request_type *type = u->returned.count > 0 ? map_remove(&u->returned, key) : nullptr;
  if (type != nullptr)
    type->is_answered_by_hand = true;
}

void unanswered_note_empty_return(struct unanswered *u, struct request_type *type,
                                  struct slice node, struct slice client, int64_t msg_id)
{
  const uint64_t key = key_of(client, msg_id);
  if (map_get(&u->awaited, key) == nullptr || map_set(&u->returned, key, type) != 0)
    type->is_answered_by_hand = true;
  const uintptr_t count = (uintptr_t)unanswered_empty_returns(type, node) + 1;
  (void)map_set(&type->empty_by_node, key_of(node, 0), (void *)count); // NOLINT: it is a count
}

struct request_type *unanswered_type(struct unanswered *u, struct slice name)
{
  struct request_type *type = unanswered_find(u, name);
  if (type != nullptr)
    return type->is_settled ? nullptr : type;
  if (u->count == UNANSWERED_TYPES || name.length == 0 || name.length >= UNANSWERED_NAME_BYTES)
    return nullptr;
  type = &u->types[u->count++];
  memcpy(type->name, name.data, name.length);
  type->name_length = name.length;
  u->open_count++;
  return type;
}

void unanswered_take(struct unanswered *u, struct request_type *type, struct slice src,
                     int64_t msg_id)
{
  const uint64_t key = key_of(src, msg_id);
  struct request_type *other = map_get(&u->requests, key);
  type->requests++;
  if (other != nullptr && other != type) /* a reply to the earlier request would now go unseen */
    settle(u, other);
  if (u->requests.count >= UNANSWERED_REQUESTS || map_set(&u->requests, key, type) != 0)
    settle(u, type);
}

void unanswered_note_sent(struct unanswered *u, struct slice line)
{
  if (u->open_count == 0 || slice_find(line, SLICE("\"in_reply_to\"")) == line.length)
    return;
  struct error why;
  if (envelope_read(&u->sent, line, &why) != 0 || !u->sent.is_reply)
    return;
  struct request_type *type = map_remove(&u->requests, key_of(u->sent.dest, u->sent.in_reply_to));
  if (type != nullptr)
    settle(u, type);
}

void unanswered_note_time_out(struct unanswered *u, struct slice src, int64_t msg_id)
{
  struct request_type *type = map_get(&u->requests, key_of(src, msg_id));
  if (type != nullptr)
    type->timed_out++;
}

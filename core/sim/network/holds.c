#include "sim/network/holds.h"

#include "sim/network/shape.h"

#include <stdlib.h>

struct hold {
  struct hold *next;
  uint64_t number;
  enum hold_kind kind;
  struct endpoint *src, *dest;
  struct bytes kept; /* the caught messages, each as a struct header and its line */
  uint64_t caught;   /* how many messages are in `kept` */
  size_t only_length;
  char only[];
};

struct header {
  uint64_t id;
  size_t length;
};

/* Adds a message to a hold, and returns 1. Returns 0 on out of memory; the message is then
 * delivered as usual. */
static int keep(struct hold *hold, uint64_t id, struct slice line)
{
  const struct header header = {id, line.length};
  if (bytes_reserve(&hold->kept, sizeof header + line.length) != 0 ||
      bytes_append(&hold->kept, &header, sizeof header) != 0 ||
      bytes_append_slice(&hold->kept, line) != 0)
    return 0;
  hold->caught++;
  return 1;
}

static bool is_for(const struct hold *hold, struct slice line)
{
  return hold->only_length == 0 ||
         slice_equal(shape_of(line).kind, (struct slice){hold->only, hold->only_length});
}

static enum interception intercept(void *ctx, const struct endpoint *src,
                                   const struct endpoint *dest, uint64_t id, struct slice line)
{
  for (struct hold *hold = ((struct holds *)ctx)->newest; hold != nullptr; hold = hold->next) {
    const bool has_room = hold->kind == HOLD_ALL || hold->kept.length == 0;
    if (hold->src == src && hold->dest == dest && has_room && is_for(hold, line) &&
        keep(hold, id, line) && hold->kind != HOLD_COPY)
      return hold->kind == HOLD_DROP ? INTERCEPT_DROP : INTERCEPT_HOLD;
  }
  return INTERCEPT_PASS;
}

uint64_t holds_begin(struct holds *h, struct endpoint *src, struct endpoint *dest,
                     enum hold_kind kind, struct slice only)
{
  struct hold *hold = malloc(sizeof *hold + only.length);
  if (hold == nullptr)
    return 0;
  *hold =
    (struct hold){.next = h->newest, .number = ++h->count, .kind = kind, .src = src, .dest = dest};
  hold->only_length = only.length;
  if (only.length > 0)
    memcpy(hold->only, only.data, only.length);
  h->newest = hold;
  src->network->intercept = intercept;
  src->network->intercept_ctx = h;
  return hold->number;
}

static void unlink_and_free(struct hold **link)
{
  struct hold *hold = *link;
  *link = hold->next;
  bytes_free(&hold->kept);
  free(hold);
}

uint64_t holds_caught(const struct holds *h, uint64_t number, uint64_t *id)
{
  const struct hold *hold = h->newest;
  while (hold != nullptr && hold->number != number)
    hold = hold->next;
  if (hold == nullptr || hold->kept.length == 0)
    return 0;
  struct header header;
  memcpy(&header, hold->kept.data, sizeof header);
  *id = header.id;
  return hold->caught;
}

int holds_end(struct holds *h, uint64_t number)
{
  struct hold **link = &h->newest;
  while (*link != nullptr && (*link)->number != number)
    link = &(*link)->next;
  const struct hold *hold = *link;
  if (hold == nullptr)
    return 0;
  int result = 0;
  struct header header;
  const size_t end = hold->kind == HOLD_DROP ? 0 : hold->kept.length;
  for (size_t at = 0; result == 0 && at < end; at += sizeof header + header.length) {
    memcpy(&header, hold->kept.data + at, sizeof header);
    const struct slice line = {hold->kept.data + at + sizeof header, header.length};
    result = network_put_back(hold->src, hold->dest, header.id, line);
  }
  unlink_and_free(link);
  return result;
}

void holds_free(struct holds *h)
{
  while (h->newest != nullptr)
    unlink_and_free(&h->newest);
}

#include "sim/network/tap.h"

#include "sim/network/shape.h"

static void note(void *ctx, const struct endpoint *src, const struct endpoint *dest,
                 struct slice line)
{
  struct tap *t = ctx;
  if (src->kind != ENDPOINT_NODE)
    return;
  const struct shape shape = shape_of(line);
  struct tapped message = {.src = src, .dest = dest, .shape = shape.hash};
  if (shape.kind.length > 0 && shape.kind.length < sizeof message.kind)
    memcpy(message.kind, shape.kind.data, shape.kind.length);
  /* On out of memory, the message is not recorded. */
  (void)bytes_append(&t->messages, &message, sizeof message);
  struct schedule *schedule = src->network->schedule;
  if (t->alarm != nullptr)
    schedule_at(schedule, t->alarm, schedule->now_us);
  t->alarm = nullptr;
}

void tap_start(struct tap *t, struct network *n)
{
  n->tap = note;
  n->tap_ctx = t;
}

void tap_stop(struct tap *t, struct network *n)
{
  n->tap = nullptr;
  bytes_free(&t->messages);
  *t = (struct tap){};
}

#include "sim/observers/stalls.h"

struct drop {
  uint32_t from, to;
  int64_t sent_us;
  /* When the link worked again: the send time of its next delivered message. It is set only on the
   * first of consecutive drops, and is otherwise 0. */
  int64_t recovered_us;
  bool is_outage;
};

void stalls_free(struct stalls *s)
{
  bytes_free(&s->drops);
  map_free(&s->failing);
}

static uint64_t link_of(size_t from, size_t to)
{
  return (uint64_t)from << 32 | to;
}

static struct drop *drops_of(const struct stalls *s)
{
  return (void *)s->drops.data;
}

static size_t count_of(const struct stalls *s)
{
  return s->drops.length / sizeof(struct drop);
}

int stalls_drop(struct stalls *s, size_t from, size_t to, int64_t sent_us, bool is_outage)
{
  const struct drop drop = {(uint32_t)from, (uint32_t)to, sent_us, 0, is_outage};
  if (bytes_append(&s->drops, &drop, sizeof drop) != 0)
    return -1;
  if (map_get(&s->failing, link_of(from, to)) != nullptr)
    return 0;
  return map_set(&s->failing, link_of(from, to), (void *)(uintptr_t)count_of(s)); /* index + 1 */
}

void stalls_deliver(struct stalls *s, size_t from, size_t to, int64_t sent_us)
{
  const uintptr_t number = (uintptr_t)map_get(&s->failing, link_of(from, to));
  if (number == 0 || sent_us < drops_of(s)[number - 1].sent_us)
    return;
  drops_of(s)[number - 1].recovered_us = sent_us;
  (void)map_remove(&s->failing, link_of(from, to));
}

static bool can_hold_up(const struct drop *d, size_t from, size_t to, int64_t got_us,
                        int64_t sent_us)
{
  const bool is_forward = d->from == from && d->to == to;
  const bool is_backward = d->from == to && d->to == from;
  if ((is_forward || is_backward) && got_us < d->recovered_us && d->recovered_us <= sent_us)
    return true;
  const bool is_cut_off = d->is_outage && (d->from == from || d->to == from);
  return (is_forward || is_cut_off) && got_us <= d->sent_us;
}

int64_t stalls_duration_us(const struct stalls *s, size_t from, size_t to, int64_t got_us,
                           int64_t sent_us)
{
  int64_t first_us = sent_us;
  for (size_t i = 0; i < count_of(s); i++) {
    const struct drop *d = &drops_of(s)[i];
    if (d->sent_us < first_us && can_hold_up(d, from, to, got_us, sent_us))
      first_us = d->sent_us;
  }
  return sent_us - (first_us > got_us ? first_us : got_us);
}

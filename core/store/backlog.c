#include "store/backlog.h"

#include <string.h>

enum {
  MAX_SPLIT_BITS = 6,
  ROUND_TRIP_BYTES = 256, /* sending this many bytes of values is cheaper than another round */
  DIFFERENCE_BYTES = 100, /* the bytes of summaries needed to find one difference */
  MIN_VALUE_BYTES = 32,   /* a short value still costs its receiver a look-up */
};

/* -- Bits */

static unsigned byte_at(const struct bytes *bits, size_t place)
{
  return place < bits->length ? (unsigned char)bits->data[place] : 0;
}

static bool has_bit(const struct bytes *bits, size_t index)
{
  return (byte_at(bits, index / 8) >> index % 8 & 1) != 0;
}

/* Sets the bits of `mask` in the byte at `place`, and grows the buffer if necessary. */
static int set_bits(struct bytes *bits, size_t place, unsigned mask)
{
  if (place >= bits->length) {
    const size_t extra = place + 1 - bits->length;
    if (bytes_reserve(bits, extra) != 0)
      return -1;
    memset(bits->data + bits->length, 0, extra);
    bits->length += extra;
  }
  bits->data[place] = (char)(byte_at(bits, place) | mask);
  return 0;
}

/* -- The backlog */

void backlog_free(struct backlog *b)
{
  bytes_free(&b->dropped);
  bytes_free(&b->lacking);
  *b = (struct backlog){};
}

size_t backlog_bytes(const struct backlog *b)
{
  return b->dropped.capacity + b->lacking.capacity;
}

/* Drops the values in [from, to) whose bit in `kept` is 0. */
static int drop_except(struct backlog *b, size_t from, size_t to, const struct bytes *kept)
{
  for (size_t i = from > b->first ? from : b->first; i < to;) {
    const bool is_whole_byte = i % 8 == 0 && to - i >= 8;
    const unsigned mask = is_whole_byte ? 0xffu : 1u << i % 8;
    if (set_bits(&b->dropped, (i - b->first) / 8, mask & ~byte_at(kept, i / 8)) != 0)
      return -1;
    i += is_whole_byte ? 8 : 1;
  }
  size_t full = 0;
  while (byte_at(&b->dropped, full) == 0xff)
    full++;
  if (full > 0)
    bytes_consume(&b->dropped, full);
  b->first += 8 * full;
  return 0;
}

int backlog_drop(struct backlog *b, size_t from, size_t to)
{
  const struct bytes none = {};
  return drop_except(b, from, to, &none);
}

size_t backlog_next(const struct backlog *b, size_t from)
{
  size_t i = from > b->first ? from - b->first : 0;
  while (has_bit(&b->dropped, i))
    i = byte_at(&b->dropped, i / 8) == 0xff ? (i | 7) + 1 : i + 1;
  return b->first + i;
}

int backlog_take(const struct backlog *b, const struct seen *s, size_t max_bytes, size_t *index,
                 struct bytes *out, size_t *count)
{
  const size_t before = out->length;
  *count = 0;
  for (size_t i = backlog_next(b, *index); i < seen_count(s); i = backlog_next(b, *index)) {
    const size_t used = out->length - before + (*count > 0);
    const size_t room = used < max_bytes ? max_bytes - used : 0;
    size_t taken = 1;
    const bool is_behind_drops = (i - b->first) / 8 >= b->dropped.length;
    const struct slice text =
      is_behind_drops ? seen_since_within(s, i, room, &taken) : seen_value(s, i);
    if (*count > 0 && text.length > room)
      break;
    if ((*count > 0 && bytes_append_byte(out, ',') != 0) || bytes_append_slice(out, text) != 0)
      return -1;
    *count += taken;
    *index = i + taken;
  }
  return 0;
}

/* -- Comparing */

void backlog_begin(struct backlog *b, const struct seen *s)
{
  b->compared = seen_count(s);
  b->lacking.length = 0;
}

struct marking {
  struct backlog *backlog;
  const uint64_t *only; /* the fingerprint of the one value to mark; NULL for all */
  int result;
};

static void mark_value(void *context, size_t index, uint64_t fingerprint)
{
  struct marking *m = context;
  if ((m->only == nullptr || *m->only == fingerprint) &&
      set_bits(&m->backlog->lacking, index / 8, 1u << index % 8) != 0)
    m->result = -1;
}

static int mark(struct backlog *b, const struct seen *s, uint64_t range, const uint64_t *only)
{
  struct marking m = {b, only, 0};
  seen_visit(s, range, mark_value, &m);
  return m.result;
}

static bool are_equal(const struct seen_summary *a, const struct seen_summary *b)
{
  return a->count == b->count && a->sum == b->sum && a->check == b->check;
}

/* Returns whether `more` summarises the same values as `fewer`, plus exactly one other value. */
static bool has_one_more(const struct seen_summary *more, struct seen_summary fewer)
{
  seen_summary_add(&fewer, more->sum - fewer.sum);
  return are_equal(more, &fewer);
}

/* Returns whether it is cheaper to send `shared` values that the peer may already have than to
 * search for `differences` values. */
static bool is_cheaper_to_send(const struct seen *s, uint64_t shared, uint64_t differences)
{
  const uint64_t size = seen_since(s, 0).length / seen_count(s);
  return shared * size <= ROUND_TRIP_BYTES ||
         shared * (size > MIN_VALUE_BYTES ? size : MIN_VALUE_BYTES) <=
           differences * DIFFERENCE_BYTES;
}

int backlog_compare(struct backlog *b, struct seen *s, uint64_t range,
                    const struct seen_summary *theirs)
{
  const struct seen_summary ours = seen_summarize(s, range);
  if (ours.count == 0 || are_equal(&ours, theirs) || has_one_more(theirs, ours))
    return 0;
  if (has_one_more(&ours, *theirs)) {
    const uint64_t fingerprint = ours.sum - theirs->sum;
    return mark(b, s, range, &fingerprint);
  }
  const uint64_t shared = ours.count < theirs->count ? ours.count : theirs->count;
  const uint64_t differences = ours.count + theirs->count - 2 * shared; /* a lower bound */
  if (range >= SEEN_RANGES >> MAX_SPLIT_BITS || is_cheaper_to_send(s, shared, differences))
    return mark(b, s, range, nullptr);
  int bits = 2;
  while (bits < MAX_SPLIT_BITS && differences >> (bits + 1) != 0 && ours.count >> (bits + 1) != 0)
    bits++;
  return bits;
}

int backlog_finish(struct backlog *b)
{
  const int result = drop_except(b, 0, b->compared, &b->lacking);
  b->compared = 0;
  bytes_free(&b->lacking);
  return result;
}

#include "wire/lines.h"

#include <string.h>

enum { KEPT_BYTES = 1 << 20 }; /* the buffer shrinks to this after a long line */

void lines_init(struct lines *l, size_t limit_bytes)
{
  *l = (struct lines){.limit_bytes = limit_bytes};
}

void lines_free(struct lines *l)
{
  bytes_free(&l->buffer);
}

char *lines_room(struct lines *l, size_t want, size_t *room)
{
  struct bytes *b = &l->buffer;
  if (l->begin > 0) {
    bytes_consume(b, l->begin);
    l->scanned -= l->begin;
    l->begin = 0;
    bytes_trim(b, KEPT_BYTES);
  }
  if (bytes_reserve(b, want) != 0)
    return nullptr;
  *room = b->capacity - b->length;
  return b->data + b->length;
}

/* Consumes the bytes up to `end`. */
static void pass(struct lines *l, size_t end)
{
  l->begin = end;
  l->scanned = end;
}

enum lines_result lines_next(struct lines *l, struct slice *line)
{
  struct bytes *b = &l->buffer;
  while (l->scanned < b->length) {
    size_t begin = l->begin;
    const char *newline = memchr(b->data + l->scanned, '\n', b->length - l->scanned);
    size_t end = newline == nullptr ? b->length : (size_t)(newline - b->data);
    const int was_skipping = l->is_skipping, is_long = end - begin > l->limit_bytes;
    if (newline == nullptr && !was_skipping && !is_long) {
      l->scanned = end;
      break;
    }
    l->is_skipping = newline == nullptr;
    pass(l, newline == nullptr ? end : end + 1);
    *line = (struct slice){b->data + begin, is_long ? l->limit_bytes : end - begin};
    if (!was_skipping)
      return is_long ? LINES_TOO_LONG : LINES_LINE;
  }
  return LINES_MORE;
}

int lines_take(struct lines *l, size_t count, struct slice *bytes)
{
  if (l->buffer.length - l->begin < count)
    return 0;
  *bytes = (struct slice){l->buffer.data + l->begin, count};
  pass(l, l->begin + count);
  return 1;
}

enum lines_result lines_last(struct lines *l, struct slice *line)
{
  struct bytes *b = &l->buffer;
  if (l->is_skipping || l->begin == b->length)
    return LINES_MORE;
  *line = (struct slice){b->data + l->begin, b->length - l->begin};
  pass(l, b->length);
  return LINES_LINE;
}
